package dev.corrosion.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.query.routing.QueryRouter;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which written rows the router can ignore without reading them from the database. */
class WrittenRowRoutingTest {

    private final QueryEngine engine = new QueryEngine(1000, () -> 0);
    private final QueryRouter<Evaluation> router = engine.newRouter();
    private Connection connection;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        execute("CREATE TABLE s (id TEXT NOT NULL PRIMARY KEY, service TEXT, port INTEGER, note,"
                + " high AS (port > 1000))");
        execute("CREATE TABLE n (id INTEGER PRIMARY KEY, name TEXT)");
        execute("INSERT INTO s VALUES ('1', 'a', 80, ''), ('2', 'b', 80, '')");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    @Test
    void considersNewRowsThatMatchConditions() throws SQLException {
        register("SELECT id, port FROM s WHERE service = 'a'");

        assertThat(mayConcern(inserted("3", "a", 80L))).isTrue();
        assertThat(mayConcern(inserted("3", "c", 80L))).isFalse();
    }

    @Test
    void considersAnyRowContainedInResult() throws SQLException {
        register("SELECT id, port FROM s WHERE service = 'a'");

        assertThat(mayConcern(inserted("1", "c", 80L))).isTrue();
        assertThat(mayConcern(deleted("1"))).isTrue();
        assertThat(mayConcern(deleted("2"))).isFalse();
        assertThat(mayConcern(updated("1", Map.of("port", 81L)))).isTrue();
        assertThat(mayConcern(updated("1", Map.of("note", "x")))).isFalse();
    }

    @Test
    void ignoresUpdatesThatCannotAddRowToResult() throws SQLException {
        register("SELECT id, port FROM s WHERE service = 'a'");

        assertThat(mayConcern(updated("2", Map.of("service", "a")))).isTrue();
        assertThat(mayConcern(updated("2", Map.of("service", "c")))).isFalse();
    }

    /** With many other rows, a query would run as a whole, and its changes would lose their causes. */
    @Test
    void leavesOutOtherRowsWhenOneConcernsAllQueries() throws SQLException {
        for (int port = 0; port < 3; port++) {
            register("SELECT id FROM s WHERE service = 'a' AND port > " + port);
        }
        List<WrittenRow> rows = List.of(inserted("3", "a", 80), deleted("2"));
        ChangedRows.Builder changed = new ChangedRows.Builder();
        rows.forEach(changed::add);

        assertThat(Objects.requireNonNull(router.routeWithoutReading(rows, changed.build()))
                        .values())
                .extracting(parts -> ChangedRows.of(parts).size())
                .containsExactly(1, 1, 1);
    }

    @Test
    void considersAllColumnsForGeneratedColumn() throws SQLException {
        register("SELECT id FROM s WHERE service = 'b' AND high");

        assertThat(mayConcern(updated("2", Map.of("port", 2000L)))).isTrue();
    }

    @Test
    void considersColumnsOfJoinCondition() throws SQLException {
        register("SELECT s.id FROM s JOIN n ON n.id = s.port WHERE s.service = 'b'");

        assertThat(mayConcern(updated("2", Map.of("port", 1L)))).isTrue();
        assertThat(mayConcern(updated("2", Map.of("note", "x")))).isFalse();
        assertThat(mayConcern(new WrittenRow("n", List.of(1L), null, Map.of("id", 1L, "name", "x"), null, false, null)))
                .isTrue();
    }

    @Test
    void considersColumnsReadWithoutEqualityCondition() throws SQLException {
        register("SELECT id FROM s WHERE port > 100");

        assertThat(mayConcern(updated("2", Map.of("port", 81L)))).isTrue();
        assertThat(mayConcern(updated("2", Map.of("note", "x")))).isFalse();
        assertThat(mayConcern(new WrittenRow("n", List.of(1L), null, Map.of(), null, false, null)))
                .isFalse();
    }

    @Test
    void copiesWrittenRowsIntoQueryOfPlainColumns() throws SQLException {
        Evaluation evaluation = register("SELECT port, s.id AS name, service FROM s");

        evaluation.copy(List.of(
                inserted("3", "c", 80L),
                updated("3", Map.of("port", 81L)),
                updated("2", Map.of("service", "x", "note", "")),
                deleted("1")));

        assertThat(evaluation.rows())
                .extracting(row -> row.row().values())
                .containsExactly(List.of(80L, "2", "x"), List.of(81L, "3", "c"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id, note FROM s", // not among the written values
                "SELECT id, high FROM s",
                "SELECT id, port + 1 FROM s",
                "SELECT id FROM s WHERE port > 1",
                "SELECT id FROM s ORDER BY port",
                "SELECT service FROM s GROUP BY service",
                "SELECT s.id FROM s, n"
            })
    void doesNotCopyWhatHasToBeRead(String sql) throws SQLException {
        assertThat(register(sql).copy(List.of(inserted("3", "c", 80L)))).isNull();
    }

    /** The column of a peer may have another type. */
    @ParameterizedTest
    @ValueSource(strings = {"TEXT", "INTEGER", "REAL", "NUMERIC", "BLOB"})
    void copiesOnlyValuesThatSqliteStoresUnchanged(String type) throws SQLException {
        execute("CREATE TABLE v (id INTEGER PRIMARY KEY, value " + type + ")");
        int copied = 0;
        for (Object value : Arrays.asList(
                null, "", "a\0b", "7", 7L, Long.MAX_VALUE, 7.0, 7.5, -0.0, 0x1p62, Double.NaN, new byte[0], new byte[] {
                    7
                })) {
            execute("DELETE FROM v");
            Evaluation evaluation = register("SELECT value FROM v");
            PlainSql.update(connection, "INSERT INTO v VALUES (?, ?)", 1L, value);
            WrittenRow row =
                    new WrittenRow("v", List.of(1L), null, Collections.singletonMap("value", value), null, false, null);

            if (evaluation.copy(List.of(row)) != null) {
                copied++;
                assertThat(evaluation.rows())
                        .isEqualTo(register("SELECT value FROM v").rows());
            }
        }
        assertThat(copied).isGreaterThan(3);
    }

    @Test
    void considersValueThatTheColumnConverts() throws SQLException {
        register("SELECT id FROM s WHERE port = 81");

        assertThat(mayConcern(updated("1", Map.of("port", "81")))).isTrue();
    }

    private static Map<String, @Nullable Object> former(String id) {
        return id.equals("3") ? Map.of() : Map.of("service", id.equals("1") ? "a" : "b", "port", 80L);
    }

    private static WrittenRow inserted(String id, String service, long port) {
        return new WrittenRow(
                "s", List.of(id), null, Map.of("id", id, "service", service, "port", port), former(id), false, null);
    }

    private static WrittenRow deleted(String id) {
        return new WrittenRow("s", List.of(id), null, Map.of("id", id), former(id), true, null);
    }

    private static WrittenRow updated(String id, Map<String, Object> columns) {
        Map<String, @Nullable Object> values = new HashMap<>(columns);
        values.put("id", id);
        return new WrittenRow("s", List.of(id), Set.copyOf(columns.keySet()), values, former(id), false, null);
    }

    private boolean mayConcern(WrittenRow row) {
        return !Map.of()
                .equals(router.routeWithoutReading(
                        List.of(row), new ChangedRows.Builder().add(row).build()));
    }

    private Evaluation register(String sql) throws SQLException {
        Evaluation evaluation = engine.evaluation(connection, Statement.of(sql));
        evaluation.start(connection);
        router.register(evaluation, evaluation.analysis().routing(), evaluation);
        return evaluation;
    }

    private void execute(String sql) throws SQLException {
        try (java.sql.Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
