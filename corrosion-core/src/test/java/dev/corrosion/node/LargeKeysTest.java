package dev.corrosion.node;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.build.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each change of a row repeats its key. */
class LargeKeysTest {

    private static final String SCHEMA = "CREATE TABLE wide (id TEXT PRIMARY KEY, v TEXT"
            + IntStream.range(0, 39)
                    .mapToObj(i -> ", c" + i + " NOT NULL DEFAULT 1")
                    .collect(joining())
            + "); CREATE TABLE narrow (id TEXT PRIMARY KEY, v TEXT);";

    private static String text(int bytes) {
        return "hex(zeroblob(" + bytes / 2 + "))";
    }

    @Test
    void keyCountsOnceForEachColumn(@TempDir Path directory) throws SQLException {
        try (Corrosion node = open(directory, List.of())) {
            node.write(Statement.of("INSERT INTO wide (id) VALUES (" + text(150_000) + "), ('small')"));

            for (String write : List.of(
                    "INSERT INTO wide (id) VALUES (" + text(250_000) + ")",
                    "INSERT INTO wide (id, v) VALUES (" + text(140_000) + ", " + text(3_000_000) + ")",
                    "UPDATE wide SET v = " + text(3_000_000),
                    "UPDATE wide SET id = " + text(250_000) + " WHERE id = 'small'")) {
                assertThatThrownBy(() -> node.write(Statement.of(write)))
                        .isInstanceOf(WriteException.class)
                        .hasMessageContaining("a row of the table wide is too large");
                try (Connection connection =
                                node.dataSource(DataSourceOptions.defaults()).getConnection();
                        java.sql.Statement statement = connection.createStatement()) {
                    assertThatThrownBy(() -> statement.execute(write)).isInstanceOf(SQLDataException.class);
                }
            }

            assertThat(node.query(Statement.of("SELECT 1 FROM wide WHERE v IS NULL AND length(id) <= 150000")))
                    .hasSize(2);
            assertThat(node.write(Statement.of("DELETE FROM wide")).version()).isEqualTo(2);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"stored", "many"})
    void twoNodesGetByWithASmallHeap(String rows, @TempDir Path directory) throws IOException {
        TestJvm.run(
                directory.resolve("log"),
                "-Xmx128m",
                "-XX:+ExitOnOutOfMemoryError",
                Nodes.class.getName(),
                directory.toString(),
                rows);
    }

    static final class Nodes {

        private Nodes() {}

        public static void main(String[] arguments) throws IOException, SQLException {
            Path first = Files.createDirectories(Path.of(arguments[0], "a"));
            boolean stored = arguments[1].equals("stored");
            if (stored) {
                // The rows of a table that becomes replicated are recorded like those that earlier releases accepted.
                try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + first.resolve("corrosion.db"));
                        java.sql.Statement statement = file.createStatement()) {
                    statement.executeUpdate(SCHEMA + "INSERT INTO wide (id) VALUES (" + text(3_500_000) + ")");
                }
            }
            try (Corrosion b = open(Path.of(arguments[0], "b"), List.of())) {
                // With more data than its peer, a node fetches changes instead of a snapshot.
                for (int i = 0; i < 8; i++) {
                    b.write(Statement.of("INSERT INTO narrow VALUES (?, " + text(3_000_000) + ")", "own" + i));
                }
                String table = stored ? "wide" : "narrow";
                b.updates(table).subscribe();
                try (Corrosion a =
                        open(first, List.of("127.0.0.1:" + b.status().address().getPort()))) {
                    a.updates(table).subscribe();
                    write(
                            a,
                            b,
                            stored
                                    ? "INSERT INTO wide (id) VALUES ('small')"
                                    : "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 220)"
                                            + " INSERT INTO narrow SELECT i || " + text(300_000) + ", '' FROM n");
                    assertThat(b.query(Statement.of("SELECT 1 FROM " + table))).hasSize(stored ? 2 : 228);
                    write(a, b, "DELETE FROM " + table + " WHERE length(id) > 1000");
                    assertThat(b.query(Statement.of("SELECT 1 FROM " + table))).hasSize(stored ? 1 : 8);
                }
            }
        }

        private static void write(Corrosion from, Corrosion to, String sql) {
            to.await(from.actorId(), from.write(Statement.of(sql)).version(), Duration.ofMinutes(2));
        }
    }

    private static Corrosion open(Path directory, List<String> seeds) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .schema(SCHEMA)
                .host("127.0.0.1")
                .port(0)
                .writeTimeout(Duration.ofMinutes(10))
                .bootstrap(seeds)
                .build());
    }
}
