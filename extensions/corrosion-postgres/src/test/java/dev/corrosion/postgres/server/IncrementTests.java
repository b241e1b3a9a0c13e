package dev.corrosion.postgres.server;

import static dev.corrosion.postgres.server.TestNode.answer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the node takes an addition for an increment, which it shows by the base in the timestamp of the cell. */
@Tag("medium")
class IncrementTests {

    private static final String INCREMENTED =
            "SELECT cid, val, substr(ts, instr(ts, '/+') + 2) FROM corrosion_changes WHERE instr(ts, '/+')";

    @Test
    void recordsAnAdditionAsAnIncrement(@TempDir Path directory) throws SQLException {
        Map<String, String> results = Map.of(
                "UPDATE t SET n = n + ?", "[n, 12, 2:10]",
                "UPDATE t x SET n = coalesce(x.n, 0) - ? + 1", "[n, 9, 2:10]",
                "UPDATE t SET d = d + ?", "[d, 3.1, 2:1.1]",
                "UPDATE t SET d = coalesce(d, 0) - 0.05 * ?", "[d, 1, 2:1.1]",
                "INSERT INTO t (id, n) VALUES (1, ?) ON CONFLICT (id) DO UPDATE SET n = t.n + excluded.n",
                        "[n, 12, 2:10]",
                "INSERT INTO t (id, d) VALUES (2, ?) ON CONFLICT (id) DO UPDATE SET d = t.d + excluded.d",
                        "[d, 2, 2:0]",
                "INSERT INTO t (id, n) VALUES (?, 99) ON CONFLICT (id) DO UPDATE SET n = t.n - 1", "[n, 99, 2:100]",
                "UPDATE t SET n = n + n + ?", "");
        String schema = "CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER, d NUMERIC(10, 2));";
        try (TestNode node = new TestNode(directory, PostgresOptions.local(0), schema);
                Connection connection = node.connect()) {
            for (Map.Entry<String, String> expected : results.entrySet()) {
                for (Object two : List.of(2, 2L, new BigDecimal("2"), 2.0)) {
                    assertThat(answer(connection, "DELETE FROM t; INSERT INTO t VALUES (1, 10, 1.10)"))
                            .isEmpty();
                    try (PreparedStatement statement = connection.prepareStatement(expected.getKey())) {
                        statement.setObject(1, two);
                        statement.executeUpdate();
                    }

                    assertThat(String.join(
                                    "",
                                    node.corrosion.query(Statement.of(INCREMENTED)).stream()
                                            .map(row -> row.values().toString())
                                            .toList()))
                            .as("%s with %s", expected.getKey(), two.getClass())
                            .isEqualTo(expected.getValue());
                }
            }
        }
    }
}
