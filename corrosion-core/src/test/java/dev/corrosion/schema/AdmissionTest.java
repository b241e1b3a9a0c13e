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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which declarations of the table {@code orders} a cluster takes. */
class AdmissionTest {

    private static final String KEY = "id TEXT PRIMARY KEY";
    private static final String ITEM = KEY + ", item TEXT";
    private static final String CENTS = KEY + ", cents INTEGER";
    private static final String OWNER = ITEM + ", owner TEXT NOT NULL";

    private final List<TableDeclaration> known = new ArrayList<>();
    private final Map<Long, String> running = new HashMap<>();
    private final List<TableDeclaration> previous = new ArrayList<>();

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
        return new Admission(schema, previous, List.of(), DoubtfulConstraints.NONE)
                .objection(ClusterTables.NONE.plus(known), running);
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
        assertThat(objection("shop", columns)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {ITEM, KEY, ITEM + ", cents INTEGER", "item TEXT CHECK (item <> ''), " + KEY})
    void sharesTableIfOneSideHasAllColumns(String columns) {
        runs("shop", ITEM);

        assertThat(objection("billing", columns)).isEmpty();
    }

    @Test
    void twoApplicationsMayHaveDifferentPartsOfOneTable() {
        runs("shop", ITEM + ", cents INTEGER");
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
        ran("shop", ITEM);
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

    @Test
    void renamedApplicationIsKnownByItsDatabase() {
        previous.add(ran("shop", ITEM));

        assertThat(objection("store", CENTS)).isEmpty();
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
        assertThat(objection("billing", OWNER)).isPresent();
        assertThat(objection("shop", OWNER + " DEFAULT NULL")).isPresent();
        assertThat(objection("shop", OWNER + " DEFAULT ''")).isEmpty();
        assertThat(objection("shop", OWNER + " DEFAULT (hex(randomblob(4)))")).isEmpty();
    }

    @Test
    void requiredColumnIsRefusedAgainAfterRollback() {
        runs("shop", ITEM);
        ran("shop", OWNER);

        assertThat(objection("shop", OWNER)).isPresent();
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
