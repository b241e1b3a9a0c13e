package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.sql.PlainSql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a query which has stayed prepared gives what a new one would. */
class RepeatedQueryTest {

    private static final String TABLE = "CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT);";
    private static final String VIEWS = "CREATE VIEW v AS SELECT id FROM t; CREATE VIEW constant AS SELECT 1 AS one;";

    private enum Way {
        CORE,
        JDBC,
        WRITING_TRANSACTION
    }

    private final TestCluster cluster;
    private final Corrosion node;

    RepeatedQueryTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
        node = cluster.start(
                cluster.withoutSchema("node", TestCluster.NO_SECRET).schema("test", TABLE + VIEWS));
        node.write(Statement.of("INSERT INTO t VALUES (1, 'x'), (2, 'y')"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String query(Way way, String sql) throws SQLException {
        if (way == Way.CORE) {
            return node.query(Statement.of(sql)).toString();
        }
        try (Connection connection = node.dataSource().getConnection()) {
            connection.setAutoCommit(way == Way.JDBC);
            return PlainSql.list(connection, sql, PlainSql::row).toString();
        }
    }

    private void migrate(String schema) {
        node.migrate(List.of(new SchemaSource("test", schema)), true);
    }

    @ParameterizedTest
    @EnumSource
    void followsChangesOfTheSchema(Way way) throws SQLException {
        String plan = "EXPLAIN QUERY PLAN SELECT id FROM t WHERE a = 'x'";
        assertThat(query(way, "SELECT * FROM t LIMIT 1")).isEqualTo("[{id=1, a=x}]");
        assertThat(query(way, "SELECT * FROM v")).isEqualTo("[{id=1}, {id=2}]");
        assertThat(query(way, "SELECT * FROM constant")).isEqualTo("[{one=1}]");
        assertThat(query(way, plan)).contains("SCAN");

        migrate("CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT, b INTEGER DEFAULT 7); CREATE INDEX by_a ON t (a);"
                + " CREATE VIEW v AS SELECT a AS other FROM t WHERE id = 2; CREATE VIEW constant AS SELECT 2 AS two;");

        assertThat(query(way, "SELECT * FROM t LIMIT 1")).isEqualTo("[{id=1, a=x, b=7}]");
        assertThat(query(way, "SELECT * FROM v")).isEqualTo("[{other=y}]");
        assertThat(query(way, "SELECT * FROM constant")).isEqualTo("[{two=2}]");
        assertThat(query(way, plan)).contains("by_a");

        migrate("CREATE TABLE t (id INTEGER PRIMARY KEY, b INTEGER DEFAULT 7)");

        assertThat(query(way, "SELECT * FROM t LIMIT 1")).isEqualTo("[{id=1, b=7}]");
        assertThatThrownBy(() -> query(way, "SELECT * FROM v")).hasMessageContaining("no such table");
        assertThatThrownBy(() -> query(way, "SELECT * FROM constant")).hasMessageContaining("no such table");
    }

    @Test
    void keepsNoParameterLimitOrSnapshotOfItsLastUse() throws SQLException {
        String sql = "SELECT id FROM t WHERE id > coalesce(?, 0)";
        try (Connection connection = node.dataSource().getConnection()) {
            try (PreparedStatement first = connection.prepareStatement(sql)) {
                first.setMaxRows(1);
                first.setLong(1, 1);
                assertThat(first.executeQuery().next()).isTrue();
            }
            node.write(Statement.of("INSERT INTO t VALUES (3, 'z')"));

            assertThat(PlainSql.texts(connection, "SELECT count(*) FROM t")).containsExactly("3");
            try (PreparedStatement second = connection.prepareStatement(sql)) {
                assertThat(second.getMetaData().getColumnCount()).isOne();
                List<Long> ids = new ArrayList<>();
                for (ResultSet rows = second.executeQuery(); rows.next(); ) {
                    ids.add(rows.getLong("id"));
                }
                assertThat(ids).containsExactly(1L, 2L, 3L);
            }
        }
    }

    @Test
    void runsInsideItself() throws SQLException {
        String sql = "SELECT id FROM t";
        List<String> pairs = new ArrayList<>();
        try (Connection connection = node.dataSource().getConnection()) {
            connection.setReadOnly(true);
            connection.setAutoCommit(false);
            PlainSql.texts(connection, sql);
            PlainSql.forEach(connection, sql, row -> pairs.add(row.getLong(1) + ":" + PlainSql.texts(connection, sql)));
        }
        assertThat(pairs).containsExactly("1:[1, 2]", "2:[1, 2]");
    }

    @Test
    void worksAfterItHasFailedInTheMiddle() throws SQLException {
        String sql = "SELECT json(iif(id = 2, a, id)) AS parsed FROM t";
        for (Way way : Way.values()) {
            node.write(Statement.of("UPDATE t SET a = '5'"));
            assertThat(query(way, sql)).isEqualTo("[{parsed=1}, {parsed=5}]");
            node.write(Statement.of("UPDATE t SET a = '{'"));
            assertThatThrownBy(() -> query(way, sql)).hasMessageContaining("malformed JSON");
        }
        node.write(Statement.of("UPDATE t SET a = '6'"));
        assertThat(node.query(Statement.of(sql))).last().isEqualTo(Row.of(List.of("parsed"), "6"));
    }
}
