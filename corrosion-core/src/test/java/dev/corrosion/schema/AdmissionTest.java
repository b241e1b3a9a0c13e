package dev.corrosion.schema;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.protocol.TableDeclaration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which declarations of the table {@code orders} a cluster takes. */
class AdmissionTest {

    private static final String KEY = "id TEXT PRIMARY KEY";
    private static final String ITEM = KEY + ", item TEXT";
    private static final String CENTS = KEY + ", cents INTEGER";
    private static final String OWNER = ITEM + ", owner TEXT NOT NULL";

    private static final String SHARED = " /* @corrosion shared */";

    private final List<TableDeclaration> known = new ArrayList<>();
    private final Map<Long, String> running = new HashMap<>();
    private final List<TableDeclaration> previous = new ArrayList<>();
    private Set<String> empty = Set.of();
    private boolean allowDestructive;

    private ProposedSchema schema(String application, String sql) {
        return new ProposedSchema(
                List.of(new SchemaSource("test", sql)), application, Instant.ofEpochSecond(known.size() + 1));
    }

    private ProposedSchema orders(String application, String columns) {
        return schema(application, "CREATE TABLE orders (" + columns + ");");
    }

    private TableDeclaration ran(String application, String columns) {
        TableDeclaration declaration = orders(application, columns).declarations.get(0);
        known.add(declaration);
        return declaration;
    }

    private void runs(String application, String columns) {
        running.put(ran(application, columns).id(), "host:1");
    }

    private Optional<String> objection(ProposedSchema schema) {
        ClusterTables stored = ClusterTables.NONE.declaring(previous);
        ClusterTables cluster = stored.plus(known);
        Admission admission = new Admission(schema, stored, List.of(), DoubtfulConstraints.NONE, allowDestructive);
        Optional<String> objection = admission.objection(cluster, new Admission.Members(running, Set.of(), empty));
        assertThat(objection.isPresent() && admission.isCertain(cluster)).isFalse();
        return objection;
    }

    private Optional<String> objection(String application, String columns) {
        return objection(orders(application, columns));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                CENTS,
                "id INTEGER PRIMARY KEY, item TEXT",
                "number TEXT PRIMARY KEY, id TEXT, item TEXT",
                "id TEXT, item TEXT, PRIMARY KEY (id, item)",
                KEY + ", Item TEXT"
            })
    void refusesOtherTable(String columns) {
        ran("shop", ITEM);

        assertThat(objection("billing", columns).orElseThrow()).contains("application billing", "application shop");
        assertThat(objection("", columns)).isPresent();
        assertThat(objection("billing", columns + SHARED)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {ITEM, KEY, ITEM + ", cents INTEGER", "item TEXT CHECK (item <> ''), " + KEY})
    void sharesTableIfOneSideHasAllColumns(String columns) {
        runs("shop", ITEM);

        assertThat(objection("billing", columns + SHARED)).isEmpty();
        assertThat(objection("", columns)).isEmpty();
        assertThat(objection("billing", columns).orElseThrow()).contains("application shop", "-- @corrosion shared");
    }

    @Test
    void twoApplicationsMayHaveDifferentPartsOfOneTable() {
        runs("shop", ITEM + ", cents INTEGER" + SHARED);
        runs("stock", ITEM);

        assertThat(objection("billing", CENTS)).isEmpty();
    }

    @Test
    void partOfTheTableDoesNotExcuseAnotherTable() {
        runs("shop", ITEM);
        runs("reports", KEY);

        assertThat(objection("billing", CENTS).orElseThrow()).contains("application shop");
    }

    @Test
    void earlierReleaseCountsOnlyWhileItRuns() {
        TableDeclaration first = ran("shop", KEY + ", title TEXT");
        ran("shop", ITEM + SHARED);
        assertThat(objection("billing", ITEM + ", cents INTEGER")).isEmpty();

        running.put(first.id(), "host:1");
        assertThat(objection("billing", ITEM + ", cents INTEGER")).isPresent();
    }

    @Test
    void applicationsWithoutNameMayBeReleasesOfOne() {
        runs("", ITEM);

        assertThat(objection("", CENTS)).isEmpty();
        assertThat(objection("billing", CENTS)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void renamedApplicationSharesTheTableWithItsOldName(boolean withVolume) {
        TableDeclaration old = ran("shop", ITEM);
        if (withVolume) {
            previous.add(old);
        }

        assertThat(objection("store", ITEM).orElseThrow()).contains("has a new name");
        assertThat(objection("store", ITEM + SHARED)).isEmpty();
    }

    @Test
    void onlyTheFirstApplicationSharesWithAll() {
        ran("shop", ITEM);
        ran("billing", ITEM + SHARED);
        assertThat(objection("mail", ITEM)).isPresent();

        ran("shop", ITEM + SHARED);
        ran("stock", ITEM);
        assertThat(objection("mail", ITEM)).isEmpty();
    }

    @Test
    void sharingThatExistsGoesOnWithAWarning() {
        ran("", ITEM);
        TableDeclaration shop = ran("shop", ITEM);
        assertThat(TableSharing.warnings(ClusterTables.NONE.plus(known).declaring(List.of(shop))))
                .isEmpty();
        ran("billing", ITEM);

        assertThat(objection("billing", ITEM + ", note TEXT")).isEmpty();
        assertThat(TableSharing.warnings(ClusterTables.NONE.plus(known).declaring(List.of(shop)))
                        .get("orders"))
                .contains("shop and billing", "-- @corrosion shared");

        ran("billing", ITEM + SHARED);
        assertThat(TableSharing.warnings(ClusterTables.NONE.plus(known).declaring(List.of(shop))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"item INTEGER", "item", "item TEXT DEFAULT 'tea'", "item TEXT AS (upper(id))"})
    void changeOfValuesNeedsPermissionOnce(String column) {
        String changed = KEY + ", " + column;
        runs("shop", ITEM);
        assertThat(objection("shop", changed).orElseThrow()).contains("column item", "allow-destructive");

        allowDestructive = true;
        assertThat(objection("shop", changed)).isEmpty();

        allowDestructive = false;
        runs("shop", changed);
        assertThat(objection("shop", changed)).isEmpty();
        assertThat(objection("shop", changed + ", note BLOB")).isEmpty();
        assertThat(objection("shop", ITEM)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"item VARCHAR(20)", "item TEXT DEFAULT NULL", "item TEXT COLLATE NOCASE", "item TEXT NOT NULL"})
    void changeThatKeepsValuesIsAdmitted(String column) {
        runs("shop", ITEM);

        assertThat(objection("shop", KEY + ", " + column)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id INTEGER PRIMARY KEY, item TEXT",
                "id TEXT, item TEXT, PRIMARY KEY (id, item)",
                KEY + ", Item TEXT",
                ITEM + ", at TEXT DEFAULT CURRENT_TIMESTAMP"
            })
    void someChangesCannotBeAllowed(String columns) {
        ran("shop", ITEM);
        allowDestructive = true;

        assertThat(objection("shop", columns)).isPresent();
    }

    @Test
    void removedColumnReturnsAsItWas() {
        ran("shop", ITEM);
        runs("shop", KEY);

        assertThat(objection("shop", KEY + ", item INTEGER")).isPresent();
        assertThat(objection("shop", KEY + ", item TEXT DEFAULT ''")).isPresent();
        assertThat(objection("shop", ITEM + ", note TEXT")).isEmpty();
    }

    @Test
    void defaultDoesNotChangeByWayOfARequirementThatStoppedItsRollout() {
        runs("shop", CENTS + " NOT NULL DEFAULT 0");
        ran("shop", CENTS + " NOT NULL");

        assertThat(objection("shop", CENTS + " NOT NULL DEFAULT 1")).isPresent();
    }

    @Test
    void defaultDoesNotChangeByWayOfARequirementWhileNoInstanceRuns() {
        ran("shop", KEY);
        ran("shop", CENTS + " NOT NULL DEFAULT 0");
        ran("shop", CENTS + " NOT NULL");

        assertThat(objection("shop", CENTS + " NOT NULL DEFAULT 1")).isPresent();
        assertThat(objection("shop", CENTS + " NOT NULL DEFAULT 0, note TEXT")).isEmpty();
    }

    @Test
    void applicationsAgreeOnWhatTheRowsShow() {
        runs("shop", CENTS + " DEFAULT 0" + SHARED);

        assertThat(objection("billing", KEY + ", cents TEXT").orElseThrow()).contains("type TEXT", "application shop");
        assertThat(objection("", KEY + ", cents REAL")).isPresent();
        assertThat(objection("billing", KEY + ", cents NUMERIC DEFAULT 1")).isEmpty();

        runs("stock", KEY);
        assertThat(objection("billing", KEY + ", cents NUMERIC DEFAULT 1")).isPresent();
        assertThat(objection("stock", KEY + ", cents TEXT DEFAULT 0")).isPresent();
    }

    @Test
    void removalWithAdditionOfOneTypeNeedsAnEmptyTableOrTwoReleases() {
        String title = KEY + ", title TEXT";
        runs("shop", ITEM);
        assertThat(objection("shop", title).orElseThrow()).contains("renamed-from item", "two releases");
        assertThat(objection("shop", KEY + ", title VARCHAR(9)")).isPresent();
        assertThat(objection("shop", CENTS)).isEmpty();
        assertThat(objection("shop", title + " /* @corrosion renamed-from item */"))
                .isEmpty();
        assertThat(objection("shop", CENTS + " /* @corrosion renamed-from iten */"))
                .isPresent();

        allowDestructive = true;
        assertThat(objection("shop", title)).isEmpty();

        allowDestructive = false;
        empty = Set.of("orders");
        assertThat(objection("shop", title)).isEmpty();

        empty = Set.of();
        runs("shop", ITEM + ", title TEXT");
        assertThat(objection("shop", title)).isEmpty();
    }

    @Test
    void booleanAndTimeAreNotOfOneType() {
        runs("shop", KEY + ", deleted BOOLEAN");

        assertThat(objection("shop", KEY + ", deleted_at TIMESTAMP")).isEmpty();
        assertThat(objection("shop", KEY + ", gone BOOLEAN")).isPresent();
    }

    @Test
    void baselineAfterARollbackIsTheReleaseThatRuns() {
        runs("shop", KEY);
        ran("shop", ITEM);

        assertThat(objection("shop", KEY + ", title TEXT")).isEmpty();
    }

    @Test
    void columnIsRemovedOnlyWhenNoMemberRequiresIt() {
        TableDeclaration first = ran("shop", OWNER);
        runs("shop", ITEM + ", owner TEXT");
        assertThat(objection("shop", ITEM)).isEmpty();

        running.put(first.id(), "host:2");
        assertThat(objection("shop", ITEM).orElseThrow()).contains("owner", "host:2", "Drop NOT NULL first");
    }

    @Test
    void newApplicationDeclaresTheColumnsThatMembersRequire() {
        runs("shop", OWNER + SHARED);

        assertThat(objection("billing", ITEM).orElseThrow()).contains("column owner", "application shop", "host:1");
        assertThat(objection("billing", KEY + ", owner TEXT")).isEmpty();
        assertThat(objection("", ITEM)).isEmpty();
    }

    @Test
    void rowsWithoutAValueGetNoInventedOne() {
        String timed = ITEM + " NOT NULL DEFAULT CURRENT_TIMESTAMP";
        runs("shop", ITEM);
        assertThat(objection("shop", timed)).isEmpty();

        ran("shop", KEY);
        assertThat(objection("shop", timed).orElseThrow()).contains("column item", "give a constant");
    }

    @Test
    void tableOfLibraryIsNeverRefused() {
        runs("shop", ITEM);

        assertThat(objection(schema("billing", "-- corrosion:library orders\nCREATE TABLE orders (" + CENTS + ");")))
                .isEmpty();
    }

    @Test
    void requiredColumnNeedsAllRunningReleases() {
        TableDeclaration first = ran("shop", ITEM);
        runs("shop", ITEM + ", owner TEXT");
        assertThat(objection("shop", OWNER)).isEmpty();

        running.put(first.id(), "host:2");
        assertThat(objection("shop", OWNER).orElseThrow()).contains("owner", "host:2", "default");
        assertThat(objection("billing", OWNER + SHARED)).isPresent();
        assertThat(objection("shop", OWNER + " DEFAULT NULL")).isPresent();
        assertThat(objection("shop", ITEM + ", payer TEXT NOT NULL DEFAULT '', owner TEXT"))
                .isEmpty();
    }

    @Test
    void onlyTheAdmittedReleaseRequiresItsColumnAfterRollback() {
        runs("shop", ITEM);
        ran("shop", OWNER);

        assertThat(objection("shop", OWNER)).isEmpty();
        assertThat(objection("shop", OWNER + ", note TEXT")).isPresent();
    }

    @Test
    void releaseThatRunsAlreadyGetsMoreInstances() {
        runs("shop", ITEM);
        runs("shop", OWNER);

        assertThat(objection("shop", OWNER + ", note TEXT")).isEmpty();
    }

    @Test
    void nodeKeepsTheColumnsThatItRequires() {
        runs("shop", ITEM);
        previous.add(ran("shop", OWNER));

        assertThat(objection("shop", OWNER + ", note TEXT")).isEmpty();
    }

    @Test
    void readerOfSomeColumnsDoesNotKeepOwnerFromReturning() {
        runs("reports", ITEM);
        ran("shop", OWNER);

        assertThat(objection("shop", OWNER)).isEmpty();
    }

    @Test
    void removalOfRequiredColumnCanBeRolledBack() {
        ran("shop", OWNER);
        runs("shop", ITEM);

        assertThat(objection("shop", OWNER)).isEmpty();
    }
}
