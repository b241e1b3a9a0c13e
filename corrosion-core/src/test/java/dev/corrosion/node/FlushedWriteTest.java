package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.Synchronous;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.NodeInternals;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A write returns only when it is on disk. */
@NullUnmarked
class FlushedWriteTest {

    private static final String SCHEMA = """
            CREATE TABLE t (id INTEGER PRIMARY KEY);
            -- corrosion:priority services traffic_rules
            CREATE TABLE services (id INTEGER PRIMARY KEY);
            CREATE TABLE traffic_rules (id INTEGER PRIMARY KEY);
            """;
    private static final String INSERT = "INSERT INTO t VALUES (1)";

    enum Way {
        WRITE,
        ACKNOWLEDGED,
        TRAFFIC_RULE,
        MIGRATION,
        AUTOCOMMIT,
        RETURNING,
        BATCH,
        COMMIT
    }

    @TempDir
    Path directory;

    private final List<CompletableFuture<?>> outcomes = new ArrayList<>();
    private Corrosion node;

    private CorrosionOptions.Builder options() {
        return CorrosionOptions.builder()
                .database(directory.resolve("a.db"))
                .schema(SCHEMA)
                .writeTimeout(Duration.ofHours(1))
                .port(0);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private CompletableFuture<WriteResult> submit(String sql) {
        return NodeInternals.of(node).submit(CallOrigin.APPLICATION, List.of(Statement.of(sql)));
    }

    private int rows() {
        return node.query(Statement.of("SELECT * FROM t")).size();
    }

    private void write(Way way) throws SQLException {
        switch (way) {
            case WRITE -> node.write(Statement.of(INSERT));
            case ACKNOWLEDGED -> node.write(Acknowledgement.byNodes(1), Statement.of(INSERT));
            case TRAFFIC_RULE -> node.write(Statement.of("INSERT INTO traffic_rules VALUES (1)"));
            case MIGRATION ->
                node.migrate(
                        List.of(new CorrosionOptions.SchemaSource(
                                "new", SCHEMA + "CREATE TABLE u (id INTEGER PRIMARY KEY);")),
                        false);
            default -> writeWithJdbc(way);
        }
    }

    private void writeWithJdbc(Way way) throws SQLException {
        try (Connection connection = node.dataSource().getConnection();
                PreparedStatement insert =
                        connection.prepareStatement(way == Way.RETURNING ? INSERT + " RETURNING id" : INSERT)) {
            connection.setAutoCommit(way != Way.COMMIT);
            if (way == Way.BATCH) {
                insert.addBatch();
                insert.executeBatch();
            } else if (way == Way.RETURNING) {
                try (ResultSet returned = insert.executeQuery()) {
                    assertThat(returned.next()).isTrue();
                }
            } else {
                insert.executeUpdate();
            }
            if (way == Way.COMMIT) {
                connection.commit();
            }
        }
    }

    @Tag("medium")
    @ParameterizedTest
    @EnumSource
    void noWayToWriteReportsSuccessOrARollbackIfTheFlushFails(Way way) {
        node = Corrosion.open(options().build());

        FailingDisk.whileFlushesBlock(node, () -> {
            CompletableFuture<?> failed = CompletableFuture.runAsync(
                    () -> assertThatThrownBy(() -> write(way))
                            .hasMessageContainingAll("outcome of the write is unknown", "restart the node")
                            .isNotInstanceOf(WriteException.class)
                            .satisfiesAnyOf(e -> assertThat(e).isInstanceOf(CorrosionException.class), e -> assertThat(
                                            ((SQLException) e).getSQLState())
                                    .isEqualTo("08007")),
                    task -> new Thread(task).start());
            await().until(() -> failed.isDone() || node.status().counters().get("corrosion.writes") > 0);
            FailingDisk.failFlushes(node);
            outcomes.add(failed);
        });

        outcomes.forEach(CompletableFuture::join);
        await().until(() -> NodeInternals.of(node).facts().hasDiskFailure());
    }

    @Test
    void writesWaitForOneFlushWhileTheWriterAndRegistrationsGoOn() {
        node = Corrosion.open(options().build());

        FailingDisk.whileFlushesBlock(node, () -> {
            for (int id = 0; id < 20; id++) {
                outcomes.add(submit("INSERT INTO t VALUES (" + id + ")"));
            }
            outcomes.add(submit("INSERT OR IGNORE INTO t VALUES (0)")); // relies on a row that is not on disk yet
            await().until(() -> node.status().counters().get("corrosion.writes") == outcomes.size());
            node.write(Statement.of("INSERT INTO services VALUES (1)"));

            assertThat(rows()).isEqualTo(20);
            assertThat(outcomes).noneMatch(CompletableFuture::isDone);
        });

        outcomes.forEach(CompletableFuture::join);
    }

    @Test
    void aWriteThatChangesNothingNeedsNoFlush() {
        node = Corrosion.open(options().build());
        node.write(Statement.of(INSERT));

        FailingDisk.whileFlushesBlock(node, () -> node.write(Statement.of("DELETE FROM t WHERE id = 2")));
    }

    @Test
    void normalAnswersBeforeTheFlush() {
        node = Corrosion.open(options().synchronous(Synchronous.NORMAL).build());

        FailingDisk.whileFlushesBlock(node, () -> node.write(Statement.of(INSERT)));

        assertThat(rows()).isOne();
    }
}
