package dev.corrosion.node;

import static dev.corrosion.node.TestCluster.address;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.SchemaException;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The next release of an application starts on an empty directory and on a volume. {@code AdmissionTest} has the rules themselves. */
@Tag("medium")
class ReleaseAdmissionTest {

    private static final String FIRST =
            "CREATE TABLE owners (id VARCHAR(8) PRIMARY KEY, telephone TEXT, city TEXT NOT NULL, newsletter INTEGER DEFAULT 0);";
    private static final String NUMBER = FIRST.replace("telephone TEXT", "telephone INTEGER");
    private static final String ROW = "[a, 0301234567, Bonn, 0]";

    private final TestCluster cluster;
    private String application = "clinic";

    ReleaseAdmissionTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private CorrosionOptions.Builder options(String node, String schema) {
        return cluster.withoutSchema(node, TestCluster.NO_SECRET)
                .application(application)
                .schema(schema);
    }

    private Corrosion start(String node, String schema) {
        return cluster.start(options(node, schema));
    }

    private static String rows(Corrosion node) {
        return node.query(Statement.of("SELECT * FROM owners")).stream()
                .map(row -> row.values().toString())
                .collect(Collectors.joining());
    }

    private static void awaitRows(Corrosion node, String rows) {
        await().ignoreException(CorrosionException.class)
                .untilAsserted(() -> assertThat(rows(node)).isEqualTo(rows));
    }

    /** Returns a running node, and leaves the directory of the node "volume". */
    private Corrosion firstRelease(String schema, String insert, String rows) {
        Corrosion old = start("old", schema);
        old.write(Statement.of(insert));
        Corrosion volume = start("volume", schema);
        awaitRows(volume, rows);
        await().until(() -> volume.syncState().synced());
        cluster.stop(volume);
        return old;
    }

    private Corrosion firstRelease() {
        return firstRelease(FIRST, "INSERT INTO owners VALUES ('a', '0301234567', 'Bonn', 0)", ROW);
    }

    private void assertRefused(String schema, String... words) {
        for (String node : List.of("empty", "volume")) {
            assertThatThrownBy(() -> start(node, schema))
                    .as(node)
                    .isInstanceOf(SchemaException.class)
                    .hasMessageContainingAll(words);
        }
    }

    @Test
    void bothAreRefusedAlikeAndChangeNothing() {
        Corrosion old = firstRelease();

        assertRefused(NUMBER, "telephone", "type INTEGER instead of TEXT", "allow-destructive");
        assertRefused(FIRST.replace("DEFAULT 0", "DEFAULT 1"), "newsletter", "default 1 instead of 0");
        assertRefused(FIRST.replace("telephone", "phone"), "renamed-from telephone", "two releases");
        assertRefused(FIRST.replace(" city TEXT NOT NULL,", ""), "city", address(old), "Drop NOT NULL first");
        assertRefused(FIRST.replace("VARCHAR(8)", "INTEGER"), "primary key");
        assertRefused(FIRST.replace("city", "City"), "write city");

        assertThat(rows(start("volume", FIRST))).isEqualTo(ROW);
        awaitRows(start("empty", FIRST), ROW);
    }

    @Test
    void bothAreAdmittedAlike() {
        Corrosion old = firstRelease(FIRST, "DELETE FROM owners", "");

        for (String node : List.of("volume", "empty")) {
            String renamed = FIRST.replace("telephone", "phone_" + node).replace("VARCHAR(8)", "VARCHAR(36)");
            cluster.stop(start(node, renamed));
        }

        old.write(Statement.of("INSERT INTO owners VALUES ('a', '0301234567', 'Bonn', 0)"));
        awaitRows(start("volume", FIRST), ROW);
    }

    @Test
    void admittedReleaseAndItsRollbackNeedNoPermission() {
        firstRelease();
        String subscribed = FIRST.replace("DEFAULT 0", "DEFAULT 1");
        Corrosion next = cluster.start(options("next", subscribed).allowDestructiveSchema(true));
        awaitRows(next, ROW);

        for (String schema : List.of(subscribed, FIRST)) {
            Corrosion volume = start("volume", schema);
            awaitRows(volume, ROW);
            cluster.stop(volume);
        }
    }

    @Test
    void releaseThatWasRolledBackIsNoBaselineWhileNoInstanceRuns() {
        application = ""; // then a member warns as soon as it knows which releases run
        Corrosion mail = cluster.start(options("mail", "").application("mail"));
        Corrosion old = firstRelease();
        Corrosion next = cluster.start(options("next", NUMBER).allowDestructiveSchema(true));
        await().until(() -> mail.status().warnings().toString().contains("owners"));
        for (Corrosion stopping : List.of(next, old)) {
            cluster.stop(stopping);
            await().until(() -> mail.status().members().stream()
                    .anyMatch(member -> member.id().equals(stopping.actorId()) && member.state() == Member.State.LEFT));
        }

        assertRefused(NUMBER.replace(");", ", fax TEXT);"), "type INTEGER instead of TEXT");
    }

    @Test
    void releaseThatHasHiddenRowsIsNoBaselineForItsVolume() {
        firstRelease();
        String stricter = NUMBER.replace("NOT NULL", "NOT NULL CHECK (city <> 'Bonn')");
        Corrosion stuck = cluster.start(options("volume", stricter).allowDestructiveSchema(true));
        await().until(() -> stuck.syncState().phase() == SyncState.Phase.UNFIT);
        cluster.stop(stuck);

        assertRefused(NUMBER, "type INTEGER instead of TEXT");
    }

    @Test
    void columnWithVaryingDefaultReturnsInARollback() {
        String timed = "CREATE TABLE owners (id TEXT PRIMARY KEY, since TEXT DEFAULT CURRENT_TIMESTAMP);";
        firstRelease(timed, "INSERT INTO owners VALUES ('a', 'long ago')", "[a, long ago]");
        cluster.stop(start("volume", "CREATE TABLE owners (id TEXT PRIMARY KEY);"));

        assertThat(rows(start("volume", timed))).isEqualTo("[a, long ago]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeThatMeetsItsClusterLateTakesNoValue(boolean hasStoppedWaiting) {
        Corrosion old = firstRelease();
        List<String> seeds = List.of(address(old));
        cluster.stop(old);
        Corrosion late = cluster.start(options("empty", NUMBER).bootstrap(seeds));
        if (hasStoppedWaiting) {
            await().until(() -> late.syncState().phase() == SyncState.Phase.UNCONNECTED);
            cluster.stop(late);
        }
        Corrosion again =
                hasStoppedWaiting ? cluster.start(options("empty", NUMBER).bootstrap(seeds)) : late;

        old = start("old", FIRST);

        await().until(() ->
                again.syncState().stopsRollout() || again.syncState().synced());
        assertThat(again.syncState().reason()).contains("type INTEGER instead of TEXT");
        cluster.stop(again);
        assertThatThrownBy(() -> start("empty", NUMBER)).hasMessageContaining("type INTEGER instead of TEXT");
        awaitRows(start("empty", FIRST), ROW);
        assertThat(rows(old)).isEqualTo(ROW);
    }

    @Test
    void instancesThatReachOnlyEachOtherDoNotAdmitTheirRelease() {
        Corrosion old = firstRelease();
        String seed = address(old);
        cluster.stop(old);
        Corrosion one = cluster.start(options("one", NUMBER).bootstrap(List.of(seed)));
        Corrosion other = cluster.start(options("other", NUMBER).bootstrap(List.of(seed, address(one))));
        await().until(() -> one.unavailable().isEmpty());
        one.write(Statement.of("INSERT INTO owners VALUES ('b', 1, 'Jena', 0)"));
        awaitRows(other, "[b, 1, Jena, 0]");

        old = start("old", FIRST);

        for (Corrosion late : List.of(one, other)) {
            await().until(() -> late.syncState().stopsRollout() || hasOwner(late, "a"));
            assertThat(late.syncState().reason()).contains("type INTEGER instead of TEXT");
        }
        assertThat(rows(old)).isEqualTo(ROW);
        cluster.stop(one);
        for (String node : List.of("empty", "one")) {
            assertThatThrownBy(() -> start(node, NUMBER)).hasMessageContaining("type INTEGER instead of TEXT");
        }
    }

    @Test
    void instancesThatReachOnlyEachOtherDoNotStayReadyWithHiddenRows() {
        Corrosion old = firstRelease();
        String seed = address(old);
        cluster.stop(old);
        String stricter = FIRST.replace("NOT NULL", "NOT NULL CHECK (city <> 'Bonn')");
        Corrosion one = cluster.start(options("one", stricter).bootstrap(List.of(seed)));
        cluster.start(options("other", stricter).bootstrap(List.of(seed, address(one))));
        await().until(() -> one.syncState().hasCaughtUp());

        start("old", FIRST);

        await().until(() -> one.syncState().phase() == SyncState.Phase.UNFIT);
        assertThat(one.syncState().reason()).contains("owners");
    }

    /** A seed node never answers, so the first release is still undecided when the second one starts. */
    @Test
    void undecidedReleaseInServiceIsTheBaselineOfTheNextOne() {
        Corrosion absent = start("absent", FIRST);
        String seed = address(absent);
        cluster.stop(absent);
        String first = FIRST + "CREATE TABLE pets (id TEXT PRIMARY KEY);";
        Corrosion volume = cluster.start(options("volume", first).bootstrap(List.of(seed)));
        Corrosion old = cluster.start(options("old", first).bootstrap(List.of(seed, address(volume))));
        await().until(() -> old.unavailable().isEmpty());
        old.write(Statement.of("INSERT INTO owners VALUES ('a', '0301234567', 'Bonn', 0)"));
        awaitRows(volume, ROW);
        cluster.stop(volume);

        Corrosion next = cluster.start(
                options("volume", first.replace(" city TEXT NOT NULL,", "")).bootstrap(List.of(seed, address(old))));

        await().untilAsserted(() -> assertThat(next.syncState().reason()).contains("Drop NOT NULL first"));
        assertThat(old.syncState().stopsRollout()).isFalse();
    }

    private static boolean hasOwner(Corrosion node, String id) {
        try {
            return rows(node).contains("[" + id + ",");
        } catch (CorrosionException e) {
            return false;
        }
    }

    @Test
    void volumeThatHasMissedADeclarationIsRefusedWhenItHearsOfIt() {
        Corrosion old = firstRelease();
        List<String> seeds = List.of(address(old));
        cluster.stop(old);
        old = start("old", FIRST.replace(");", ", fax TEXT);"));
        old.write(Statement.of("UPDATE owners SET fax = '030'"));
        await().until(old.syncState()::isReady);
        cluster.stop(old);
        Corrosion late = cluster.start(
                options("volume", FIRST.replace(");", ", fax INTEGER);")).bootstrap(seeds));

        start("old", FIRST.replace(");", ", fax TEXT);"));

        await().until(() -> late.syncState().stopsRollout() || late.syncState().synced());
        assertThat(late.syncState().reason()).contains("fax", "type INTEGER instead of TEXT");
    }
}
