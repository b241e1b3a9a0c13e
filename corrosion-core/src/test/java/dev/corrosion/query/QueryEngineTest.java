package dev.corrosion.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.query.rows.ChangedRows;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueryEngineTest {

    private final QueryEngine engine = new QueryEngine(1000, () -> 0);
    private Connection connection;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        for (String ddl : new String[] {
            "CREATE TABLE services (id TEXT NOT NULL PRIMARY KEY, service TEXT, node INTEGER, port INTEGER, note)",
            "CREATE INDEX services_service ON services (service)",
            "CREATE TABLE nodes (id INTEGER PRIMARY KEY, name TEXT, first INTEGER)",
            "CREATE TABLE heap (x)",
            "CREATE VIEW up AS SELECT id, service FROM services WHERE port > 0",
            "CREATE VIEW clock AS SELECT datetime('now') AS n",
            "CREATE VIEW today AS SELECT date() AS n",
            "CREATE VIEW lucky AS SELECT random() AS n"
        }) {
            execute(ddl);
        }
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "1 | SELECT * FROM services WHERE service = 'a'",
                "1 | SELECT s.id, upper(service) u FROM main.services AS s WHERE NOT port BETWEEN 1 AND 2 ORDER BY u"
                        + " DESC, 1",
                "1 | SELECT first FROM nodes -- the column, not the keyword",
                "2 | SELECT * FROM services s JOIN nodes n ON n.id = s.node",
                "2 | SELECT * FROM services s, nodes n LEFT JOIN nodes m ON m.id = s.node WHERE n.id = s.node AND m.id"
                        + " IS NULL",
                "2 | SELECT s.id FROM services s LEFT JOIN nodes m ON m.id = s.node JOIN nodes n ON n.id = s.port",
                "4 | SELECT s.id FROM services s LEFT JOIN nodes m ON m.id = s.node JOIN nodes n ON n.id = 'm'.'first'",
                "1 | SELECT id left_, port + NOT node FROM 'services' WHERE service IN ('a') COLLATE NOCASE",
                "4 | SELECT port + 1 AS next FROM services WHERE \"next\" = 2",
                "2 | SELECT a.id FROM services a JOIN services b ON a.service = b.service AND a.id < b.id",
                "3 | SELECT service, count(*) FROM services GROUP BY service HAVING count(*) > 1 ORDER BY 2",
                "3 | SELECT n.name AS x, count(s.id), max(s.port) FROM nodes n LEFT JOIN services s ON s.node = n.id"
                        + " GROUP BY x",
                "3 | SELECT service, json_group_array(json_array(id, port) ORDER BY json_array(id, port)) FROM services GROUP BY 1",
                "4 | SELECT service, json_group_array(json_array(id, port) ORDER BY json_array(port)) FROM services GROUP BY 1",
                "4 | SELECT service, json_group_array(json_array(id) -> 0 ORDER BY json_array(id) -> 0) FROM services GROUP BY 1",
                "4 | SELECT service, json_group_array(json_array(id COLLATE NOCASE) ORDER BY json_array(id COLLATE NOCASE))"
                        + " FROM services GROUP BY 1",
                "4 | SELECT count(*) FROM services",
                "4 | SELECT service, port FROM services GROUP BY service",
                "4 | SELECT service, group_concat(id) FROM services GROUP BY service",
                "4 | SELECT DISTINCT service FROM services",
                "4 | SELECT * FROM services ORDER BY id LIMIT 3",
                "4 | SELECT * FROM up",
                "4 | SELECT * FROM heap",
                "4 | SELECT id FROM services WHERE node IN (SELECT id FROM nodes)",
                "4 | WITH q AS (SELECT 1) SELECT * FROM q",
                "4 | SELECT id FROM services UNION SELECT name FROM nodes",
                "4 | SELECT id, row_number() OVER (ORDER BY id) FROM services",
                "4 | SELECT * FROM services s RIGHT JOIN nodes n ON n.id = s.node",
                "4 | SELECT * FROM services NATURAL JOIN nodes",
                "4 | SELECT value FROM json_each('[1]')",
                "4 | VALUES (1), (2)",
                "4 | SELECT id FROM services WHERE port > #p OR node > 0",
                "4 | SELECT id FROM services WHERE port = #p",
            })
    void choosesLowestCorrectTier(int tier, String sql) throws SQLException {
        QueryAnalysis analysis = analyze(sql);

        assertThat(analysis.plan().tier()).as("%s: %s", sql, analysis).isEqualTo(tier);
    }

    @Test
    void keyOfAJoinHasAColumnOfEachTable() throws SQLException {
        String join = "SELECT a.id, b.id FROM nodes a JOIN nodes b ON b.first < a.first";

        assertThat(engine.explain(connection, dev.corrosion.Statement.of(join)).key())
                .isEqualTo(new SubscriptionPlan.Key(List.of(0, 1)));
    }

    @Test
    void findsColumnsReadThroughViews() throws SQLException {
        ReadSet readSet = analyze("SELECT count(*) FROM up WHERE service = 'a'").readSet();

        assertThat(readSet.columns()).isEqualTo(Map.of("services", Set.of("id", "service", "port")));
        assertThat(updated("services", "note").touches(readSet)).isFalse();
        assertThat(updated("services", "PORT").touches(readSet)).isTrue();
        assertThat(updated("nodes", "port").touches(readSet)).isFalse();
    }

    @Test
    void assumesVirtualTableReadsEverything() throws SQLException {
        ReadSet readSet = analyze("SELECT name FROM pragma_table_info('nodes')").readSet();
        ReadSet ofArguments = analyze("SELECT value FROM json_each('[1]')").readSet();

        assertThat(updated("nodes", "name").touches(readSet)).isTrue();
        assertThat(updated("nodes", "name").touches(ofArguments)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "SELECT id FROM services WHER id = 1 | line 1, column 30: near \"id\": syntax error",
                "SELECT id, nope FROM services | line 1, column 12: no such column: nope",
                "SELECT s.id, s.nope FROM services s | line 1, column 14: no such column: s.nope",
                "SELECT * FROM nowhere | line 1, column 15: no such table: nowhere",
                "SELECT 1; SELECT 2 | line 1, column 11: a second statement",
                "DELETE FROM services | line 1, column 1: DELETE is not a query",
                "WITH q AS (SELECT 1) DELETE FROM services | line 1, column 1: it changes data",
                "SELECT id FROM services WHERE ( | line 1, column 32: incomplete input",
                "SELECT id, random() FROM services | line 1, column 12: random returns a different value",
                "SELECT * FROM services WHERE port < unixepoch('now') | line 1, column 37: unixepoch",
                "SELECT id, strftime('%s') FROM services | line 1, column 12: strftime",
                "SELECT id, date(*) FROM services | line 1, column 12: date",
                "SELECT id, unixepoch(ALL) FROM services | line 1, column 12: unixepoch",
                "SELECT current_timestamp | line 1, column 8: current_timestamp",
                "SELECT changes() | line 1, column 8: changes",
                "SELECT * FROM lucky | in a view used by the query: random",
                "SELECT n AS random FROM lucky | in a view used by the query: random",
                "SELECT datetime(note), n FROM services, clock | in a view used by the query: datetime",
                "SELECT date(note), n FROM services, today | in a view used by the query: date",
                "SELECT date(note), date('now') FROM services | line 1, column 20: date",
                "SELECT date(note), date() FROM services | line 1, column 20: date",
                "SELECT date(date('now')) | line 1, column 13: date",
                "SELECT date(note), date(ifnull(note, 'now')) FROM services | line 1, column 20: date",
            })
    void rejectsUnsupportedQueriesWithPosition(String sql, String message) {
        assertThatThrownBy(() -> analyze(sql))
                .isInstanceOf(CorrosionException.class)
                .hasMessageStartingWith(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT datetime(note, '+1 day') FROM services", "SELECT date('2026-01-01'), 'now'"})
    void acceptsDateFunctionsOfFixedTime(String sql) throws SQLException {
        assertThat(analyze(sql).columns()).isNotEmpty();
    }

    @Test
    void rejectsNowAsParameterOfDateFunction() {
        assertThatThrownBy(() -> engine.evaluation(connection, dev.corrosion.Statement.of("SELECT datetime(?)", "now")))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining("give the time itself");
    }

    @Test
    void cachesAnalysisUntilSchemaChanges() throws SQLException {
        QueryAnalysis before = analyze("SELECT * FROM nodes");
        assertThat(analyze("SELECT * FROM nodes")).isSameAs(before);

        execute("ALTER TABLE nodes ADD COLUMN region TEXT");

        assertThat(analyze("SELECT * FROM nodes").columns()).contains("region");
    }

    private QueryAnalysis analyze(String sql) throws SQLException {
        return engine.analyze(connection, dev.corrosion.Statement.of(sql));
    }

    private static ChangedRows updated(String table, String column) {
        return new ChangedRows.Builder()
                .updated(table, List.of(1L), Set.of(column), null)
                .build();
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void analysisOnAConnectionThatKnowsAnEarlierSchemaFindsThePresentTables(@TempDir Path directory)
            throws SQLException {
        String url = "jdbc:sqlite:" + directory.resolve("test.db");
        try (Connection writer = DriverManager.getConnection(url);
                Connection reader = DriverManager.getConnection(url);
                Statement ddl = writer.createStatement()) {
            QueryEngine queries = new QueryEngine(10, () -> 0);
            ddl.executeUpdate("CREATE TABLE a (id TEXT); CREATE TABLE b (id TEXT)");
            queries.analyze(reader, dev.corrosion.Statement.of("SELECT * FROM b"));
            // A snapshot, too, has the same tables on other pages.
            ddl.executeUpdate("ALTER TABLE a RENAME TO c; ALTER TABLE b RENAME TO a; ALTER TABLE c RENAME TO b");
            queries.analyze(writer, dev.corrosion.Statement.of("SELECT * FROM b"));

            assertThat(queries.analyze(reader, dev.corrosion.Statement.of("SELECT * FROM a"))
                            .readSet()
                            .tables())
                    .containsExactly("a");
        }
    }
}
