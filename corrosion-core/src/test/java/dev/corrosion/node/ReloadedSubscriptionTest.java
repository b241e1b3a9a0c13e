package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.Statement;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that subscriptions equal their queries, or fail, after the schema of a running node has changed. */
class ReloadedSubscriptionTest {

    private static final String TABLES =
            "CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER); CREATE TABLE u (id INTEGER PRIMARY KEY);";

    private final TestCluster cluster;

    ReloadedSubscriptionTest(@TempDir Path directory) {
        this.cluster = new TestCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Corrosion start(String name, String schema) {
        return cluster.start(cluster.withoutSchema(name, TestCluster.NO_SECRET).schema("test", schema));
    }

    private static void reload(Corrosion node, String schema) {
        node.migrate(List.of(new SchemaSource("test", schema)), true);
    }

    /** Returns the latest values of the first column, or the error. */
    private static AtomicReference<Object> follow(Corrosion node, String sql) {
        AtomicReference<Object> latest = new AtomicReference<>();
        node.live(Statement.of(sql))
                .subscribe(
                        rows -> latest.set(rows.stream().map(row -> row.get(0)).toList()), latest::set);
        await().until(() -> latest.get() != null);
        return latest;
    }

    private static void awaitRows(AtomicReference<Object> latest, Long... ids) {
        await().untilAsserted(() -> assertThat(latest.get()).isEqualTo(List.of(ids)));
    }

    private static String withLimit(long limit) {
        return TABLES.replace("n INTEGER", "n INTEGER CHECK (n <= " + limit + ")");
    }

    /** A subscription that hears of a reload before its commit misses the row only if it is faster, so there are many reloads. */
    @Test
    void getsRowThatWasHidden() {
        Corrosion wide = start("wide", TABLES);
        Corrosion narrow = start("narrow", withLimit(1));
        wide.write(Statement.of("WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c WHERE i < 20)"
                + " INSERT INTO t SELECT i, i FROM c"));
        AtomicReference<Object> ids = follow(narrow, "SELECT id FROM t");
        awaitRows(ids, 1L);

        for (long limit = 2; limit <= 20; limit++) {
            reload(narrow, withLimit(limit));

            awaitRows(ids, LongStream.rangeClosed(1, limit).boxed().toArray(Long[]::new));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT id FROM t", "SELECT DISTINCT id FROM t", "SELECT 1 AS id"})
    void followsTheTablesOfChangedView(String before) {
        Corrosion node = start("node", TABLES + "CREATE VIEW v AS " + before);
        node.write(Statement.of("INSERT INTO t VALUES (1, 1)"), Statement.of("INSERT INTO u VALUES (2)"));
        AtomicReference<Object> ids = follow(node, "SELECT id FROM v ORDER BY id");

        reload(node, TABLES + "CREATE VIEW v AS SELECT id FROM u");
        awaitRows(ids, 2L);
        node.write(Statement.of("INSERT INTO u VALUES (3)"));

        awaitRows(ids, 2L, 3L);
    }

    @Test
    void failsIfItsTableIsDropped() {
        Corrosion node = start("node", TABLES);
        AtomicReference<Object> updates = new AtomicReference<>();
        node.updates("u").subscribe(update -> {}, updates::set);
        List<AtomicReference<Object>> all =
                List.of(follow(node, "SELECT id FROM u"), follow(node, "SELECT DISTINCT id FROM u"), updates);

        reload(node, "CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER)");

        await().untilAsserted(() ->
                assertThat(all).allSatisfy(one -> assertThat(one.get()).isInstanceOf(CorrosionException.class)));
    }

    @Test
    void failsIfViewReadsWhatCannotBeObserved() {
        Corrosion node = start("node", TABLES + "CREATE VIEW v AS SELECT id FROM t");
        AtomicReference<Object> ids = follow(node, "SELECT id FROM v");

        reload(node, TABLES + "CREATE VIEW v AS SELECT count(*) AS id FROM sqlite_master");

        await().untilAsserted(() -> assertThat(ids.get()).asString().contains("not a replicated table"));
    }
}
