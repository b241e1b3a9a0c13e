package dev.corrosion.node;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.build.TestJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An overflow of the native stack ends the process, so the node runs in a JVM of its own, all of whose threads are small. */
@Tag("medium")
class DeepSqlTest {

    @Test
    void deepQueriesWorkOnSmallThreads(@TempDir Path directory) throws IOException {
        run(directory, "queries");
    }

    @Tag("long")
    @Test
    void deepSchemasWorkOnSmallThreads(@TempDir Path directory) throws IOException {
        run(directory, "schema");
    }

    private static void run(Path directory, String part) throws IOException {
        String crashLog = "-XX:ErrorFile=" + directory.resolve("crash");
        TestJvm.run(directory.resolve("log"), "-Xss256k", crashLog, Node.class.getName(), directory.toString(), part);
    }

    static final class Node {

        private static final String TABLE = "CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT);";
        private static final String WILDCARDS = "%a".repeat(20_000);

        private Node() {}

        public static void main(String[] arguments) {
            Path file = Path.of(arguments[0], "corrosion.db");
            try {
                if (arguments[1].equals("queries")) {
                    queries(file);
                } else {
                    schema(file);
                }
                System.exit(0);
            } catch (Exception | AssertionError | StackOverflowError e) {
                e.printStackTrace();
                System.exit(1);
            }
        }

        private static String times(int count, String separator, IntFunction<String> part) {
            return IntStream.range(0, count).mapToObj(part).collect(joining(separator));
        }

        private static String chain(int length, String link) {
            return "WITH c0 AS (SELECT a FROM t)"
                    + times(length, "", i -> ", c" + (i + 1) + " AS (" + link.replace("#", "c" + i) + ")")
                    + " SELECT * FROM c" + length;
        }

        /** Returns queries with the number of their rows, if t has two. */
        private static Map<Statement, Integer> deepQueries() {
            Map<Statement, Integer> all = new LinkedHashMap<>();
            all.put(Statement.of(times(500, " UNION ALL ", i -> "SELECT " + i)), 500);
            all.put(Statement.of("SELECT a" + " || a".repeat(990) + " FROM t"), 2);
            all.put(Statement.of("SELECT " + "~".repeat(990) + "id FROM t"), 2);
            all.put(Statement.of("SELECT " + "NOT ".repeat(990) + "id FROM t"), 2);
            all.put(Statement.of("SELECT a FROM t WHERE " + times(990, " OR ", i -> "id = " + i)), 2);
            all.put(Statement.of("SELECT " + "abs(".repeat(800) + "id" + ")".repeat(800) + " FROM t"), 2);
            all.put(Statement.of("SELECT " + "abs(".repeat(60) + "id" + ")".repeat(60) + " FROM t"), 2);
            all.put(Statement.of("SELECT " + "iif(id, ".repeat(450) + "a" + ", 1)".repeat(450) + " FROM t"), 2);
            all.put(Statement.of("SELECT id" + " IN (1, 2)".repeat(900) + " FROM t"), 2);
            all.put(Statement.of("SELECT a" + "||1".repeat(900) + " x FROM t WHERE 1 + x" + "||1".repeat(900)), 2);
            all.put(Statement.of("SELECT * FROM (".repeat(400) + "SELECT a FROM t" + " LIMIT 5)".repeat(400)), 2);
            String terms = " UNION ALL SELECT 1".repeat(499) + ")";
            all.put(Statement.of("SELECT * FROM (".repeat(8) + "SELECT 1" + terms.repeat(8)), 1 + 8 * 499);
            all.put(Statement.of(chain(300, "SELECT (SELECT a FROM #) a")), 1);
            all.put(Statement.of(chain(4, "SELECT a" + "||1".repeat(500) + " a FROM #")), 2);
            all.put(Statement.of("VALUES " + times(600, ",", i -> "(row_number() OVER ())")), 600);
            all.put(
                    Statement.of(
                            "SELECT " + times(200, ",", i -> "sum(id) OVER (ORDER BY id + " + i + ")") + " FROM t"),
                    2);
            // Only the second row is deep.
            String text = "a".repeat(20_000);
            all.put(Statement.of("SELECT iif(id = 2, ?, '') LIKE ? FROM t", text, WILDCARDS), 2);
            all.put(
                    Statement.of("SELECT iif(id = 2, ?, '') GLOB '" + WILDCARDS.replace('%', '*') + "' FROM t", text),
                    2);
            all.put(Statement.of("SELECT json_set('{}', iif(id = 2, ?, '$'), 1) FROM t", "$" + ".a".repeat(990)), 2);
            all.put(Statement.of("SELECT iif(id = 2, ?, '1') -> '$' FROM t", "[".repeat(999) + "]".repeat(999)), 2);
            String nested = "{\"a\":".repeat(999) + "1" + "}".repeat(999);
            for (String lookUp : List.of("?1 ->> ?2", "json_extract(?1, ?2)", "json_set(?1, '$.b', length(?2))")) {
                all.put(
                        Statement.of("SELECT iif(id = 2, " + lookUp + ", 0) FROM t", nested, "$" + ".a".repeat(998)),
                        2);
            }
            for (String pattern : List.of(
                    "replace(hex(zeroblob(iif(id = 2, 9000, 1))), '00', '%0')",
                    "replace('" + "x".repeat(9000) + "', 'x', '%0')",
                    "lower('" + "%0".repeat(300) + "')" + (" || '" + "%0".repeat(300) + "'").repeat(20))) {
                all.put(Statement.of("SELECT iif(id = 2, hex(zeroblob(9000)), '') LIKE " + pattern + " FROM t"), 2);
            }
            all.put(Statement.of("SELECT 0 UNION ALL VALUES (1)" + ",(1)".repeat(50_000)), 50_002);
            all.put(Statement.of("VALUES (1)" + ",(1),(1),((SELECT 1))".repeat(1000)), 3001);
            return all;
        }

        private static void queries(Path file) throws Exception {
            try (Corrosion node = open(file, TABLE)) {
                node.write(Statement.of("INSERT INTO t VALUES (1, 'a'), (2, 'b')"));
                DataSource source = node.dataSource(DataSourceOptions.defaults());
                for (Map.Entry<Statement, Integer> query : deepQueries().entrySet()) {
                    Statement statement = query.getKey();
                    System.out.println(statement.sql().substring(0, 30));
                    readEverywhere(node, source, statement, query.getValue());
                }
                String terms = " UNION ALL SELECT 1".repeat(499) + ")";
                assertThatThrownBy(() ->
                                node.query(Statement.of("SELECT * FROM (".repeat(99) + "SELECT 1" + terms.repeat(99))))
                        .hasMessageContaining("nested too deeply");
                node.write(Statement.of("UPDATE t SET a = a" + " || ''".repeat(990)));
                node.write(Statement.of("INSERT INTO t " + times(400, " UNION ALL ", i -> "SELECT -" + i + ", 'a'")));
                String rows = times(3000, ",", i -> "(" + (i + 10) + ", (SELECT 'a' || 'b'))");
                node.write(Statement.of("INSERT INTO t VALUES " + rows));
            }
        }

        private static void schema(Path file) throws Exception {
            String schema = TABLE
                    + times(
                            400,
                            "",
                            i -> "CREATE VIEW v" + (i + 1) + " AS SELECT DISTINCT a FROM "
                                    + (i == 0 ? "t;" : "v" + i + ";"))
                    + "CREATE VIEW long AS SELECT a" + " || a".repeat(990) + " a FROM t;"
                    + "CREATE TABLE checked (id INTEGER PRIMARY KEY, a CHECK (a" + " || a".repeat(900) + " <> ''));"
                    + "CREATE TABLE generated (id INTEGER PRIMARY KEY, c0"
                    + times(300, "", i -> ", c" + (i + 1) + " AS (c" + i + " + 1)") + ");"
                    + "CREATE TABLE wide (id INTEGER PRIMARY KEY" + times(300, "", i -> ", c" + i + " TEXT") + ");"
                    + "CREATE TABLE fired (id INTEGER PRIMARY KEY, n);"
                    + times(
                            150,
                            "",
                            i -> "CREATE TRIGGER g" + i + " AFTER INSERT ON fired WHEN new.id = " + i
                                    + " BEGIN INSERT INTO fired VALUES (new.id + 1, 0); END;");
            for (int start = 0; start < 2; start++) {
                try (Corrosion node = open(file, schema)) {
                    DataSource source = node.dataSource(DataSourceOptions.defaults());
                    for (String write : List.of(
                            "REPLACE INTO t VALUES (1, 'a'), (2, 'b')",
                            "REPLACE INTO checked VALUES (1, 'a')",
                            "REPLACE INTO generated VALUES (1, 1), (2, 2)",
                            "REPLACE INTO wide (id) VALUES (1)",
                            "UPDATE wide SET c1 = 'x'",
                            "DELETE FROM fired",
                            "INSERT INTO fired VALUES (0, 0)")) {
                        System.out.println(write);
                        onSmallThread(() -> jdbc(source, Statement.of(write)));
                    }
                    for (String query :
                            List.of("SELECT * FROM v400", "SELECT * FROM 'long'", "SELECT c300 FROM generated")) {
                        System.out.println(query);
                        readEverywhere(node, source, Statement.of(query), 2);
                    }
                    onSmallThread(() -> {
                        try (Connection connection = source.getConnection()) {
                            connection
                                    .getMetaData()
                                    .getPrimaryKeys(null, null, "wide")
                                    .close();
                            return count(connection.getMetaData().getColumns(null, null, "v400", null));
                        }
                    });
                    node.backup(file.resolveSibling("backup" + start));
                }
            }
        }

        private static void readEverywhere(Corrosion node, DataSource source, Statement query, int rows)
                throws Exception {
            assertThat(node.query(query)).hasSize(rows);
            assertThat(onSmallThread(() -> node.query(query))).hasSize(rows);
            assertThat(onSmallThread(() -> jdbc(source, query))).isEqualTo(rows);
            onSmallThread(() -> node.explain(query));
            List<Row> live = node.live(query).blockFirst();
            assertThat(live).hasSize(rows);
            if (Runtime.version().feature() >= 21) {
                ExecutorService virtual = (ExecutorService) Objects.requireNonNull(Executors.class
                        .getMethod("newVirtualThreadPerTaskExecutor")
                        .invoke(null));
                assertThat(virtual.submit(() -> jdbc(source, query)).get()).isEqualTo(rows);
            }
        }

        private static int jdbc(DataSource source, Statement statement) throws SQLException {
            try (Connection connection = source.getConnection();
                    PreparedStatement prepared = connection.prepareStatement(statement.sql())) {
                connection.setAutoCommit(false);
                for (int i = 0; i < statement.parameters().size(); i++) {
                    prepared.setObject(i + 1, statement.parameters().get(i));
                }
                int rows = prepared.execute() ? count(prepared.getResultSet()) : 0;
                connection.commit();
                return rows;
            }
        }

        private static int count(ResultSet result) throws SQLException {
            int rows = 0;
            while (result.next()) {
                rows++;
            }
            return rows;
        }

        private static <T> T onSmallThread(Callable<T> call) throws Exception {
            return onThread(160 << 10, call);
        }

        private static <T> T onThread(int stackBytes, Callable<T> call) throws Exception {
            FutureTask<T> task = new FutureTask<>(call);
            new Thread(null, task, "application", stackBytes).start();
            return task.get();
        }

        private static Corrosion open(Path file, String schema) {
            return Corrosion.open(CorrosionOptions.builder()
                    .database(file)
                    .schema(schema)
                    .host("127.0.0.1")
                    .port(0)
                    .build());
        }
    }
}
