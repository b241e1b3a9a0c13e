package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.sql.SkipTriggers;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkipTriggersTest {

    /** A table with this many columns has one recording trigger for all updates. */
    private static final String WIDE =
            IntStream.range(0, 40).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));

    private static final String SCHEMA = "CREATE TABLE t (id INTEGER PRIMARY KEY, " + WIDE + ");" + """
            CREATE TABLE log (what TEXT PRIMARY KEY);
            CREATE TRIGGER i AFTER INSERT ON t BEGIN INSERT INTO log VALUES ('insert ' || NEW.id); END;
            CREATE TRIGGER u BEFORE UPDATE ON t BEGIN SELECT RAISE(ABORT, 'no updates'); END;
            CREATE TRIGGER d AFTER DELETE ON t BEGIN INSERT INTO log VALUES ('delete ' || OLD.id); END;
            """;

    private final TestCluster cluster;

    SkipTriggersTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Statement insert(int id) {
        return Statement.of("INSERT INTO t (id) VALUES (?)", id);
    }

    private static List<Object> values(Corrosion node, String sql) {
        return node.query(Statement.of(sql)).stream()
                .flatMap(row -> row.values().stream())
                .toList();
    }

    @Test
    void replicatesAndPublishesWritesThatFireNoTriggerOnAnyNode() {
        Corrosion a = cluster.start(cluster.withoutSchema("a", null).schema(SCHEMA));
        Corrosion b = cluster.start(
                cluster.withoutSchema("b", null).schema(SCHEMA).bootstrap(List.of(TestCluster.address(a))));
        List<Object> updates = new CopyOnWriteArrayList<>();
        a.updates("t").subscribe(updates::add);

        a.write(SkipTriggers.STATEMENT, insert(1), insert(2));
        a.write(
                SkipTriggers.STATEMENT,
                Statement.of("UPDATE t SET c7 = 'new' WHERE id = 1"),
                Statement.of("DELETE FROM t WHERE id = 2"));

        await().untilAsserted(
                        () -> assertThat(values(b, "SELECT id, c7 FROM t")).containsExactly(1L, "new"));
        await().until(() -> !updates.isEmpty());
        assertThat(values(a, "SELECT * FROM log")).isEmpty();
        assertThat(values(b, "SELECT * FROM log")).isEmpty();
    }

    @Test
    void affectsNoOtherTransactionOfTheSameCommit() throws SQLException {
        Corrosion node = cluster.start(cluster.withoutSchema("a", null).schema(SCHEMA));
        List<List<Statement>> transactions = List.of(
                List.of(insert(1), SkipTriggers.STATEMENT, insert(2)),
                List.of(insert(3)),
                List.of(SkipTriggers.STATEMENT, insert(1)),
                List.of(insert(4)));
        List<CompletableFuture<WriteResult>> written;
        try (Connection holdsTheWriter = node.dataSource().getConnection()) {
            holdsTheWriter.setAutoCommit(false);
            holdsTheWriter.createStatement().executeUpdate("DELETE FROM log");
            written = CompletableFuture.supplyAsync(() -> transactions.stream()
                            .map(each -> NodeInternals.of(node).submit(CallOrigin.APPLICATION, each))
                            .toList())
                    .join();
            holdsTheWriter.commit();
        }

        assertThatThrownBy(written.get(2)::join).hasCauseInstanceOf(WriteException.class);
        written.get(3).join();
        assertThat(values(node, "SELECT id FROM t")).containsExactly(1L, 2L, 3L, 4L);
        assertThat(values(node, "SELECT * FROM log ORDER BY 1")).containsExactly("insert 1", "insert 3", "insert 4");
    }
}
