package dev.corrosion.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.http.HttpApiOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands in the warning of a node bring back the rows that its snapshot has left out. */
@Tag("medium")
class LeftOutRowsTests {

    private static final Pattern COMMAND = Pattern.compile("corrosion (restore \\S+ --table \\w+)");

    private static final String RELEASE_1 = """
            CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT, data BLOB);
            """;

    private static final String RELEASE_2 =
            RELEASE_1.replace("BLOB", "BLOB, size INTEGER NOT NULL DEFAULT -9, state TEXT NOT NULL DEFAULT 'open'");

    private final Path directory;

    LeftOutRowsTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void commandsOfTheWarningBringTheRowsBack() {
        deleteWhileAway(RELEASE_1, "orders", "VALUES (1, 'tea', x'00ff'), (2, 'milk', NULL)", 2);
        try (Corrosion away = open("away", RELEASE_2)) {
            away.write(Statement.of("UPDATE orders SET item = 'green tea' WHERE id = 1"));
            away.write(Statement.of("INSERT INTO orders (id, item) VALUES (3, 'jam')"));
        }
        try (Corrosion staying = open("staying", RELEASE_1)) {
            String seed = seed(staying);
            staying.write(Statement.of("INSERT INTO orders VALUES (3, 'rice', NULL)"));

            try (TestAgent agent = new TestAgent(
                    directory.resolve("away"), "", HttpApiOptions.DEFAULT, ignored -> open("away", RELEASE_2, seed))) {
                String rows = "SELECT concat_ws(' ', id, item, hex(data), size, state) FROM orders ORDER BY id";
                await().until(() -> agent.values(rows).equals(List.of("3 rice  -9 open")));
                List<String> commands = COMMAND.matcher(
                                String.join("\n", agent.node.status().warnings()))
                        .results()
                        .map(command -> command.group(1))
                        .toList();
                assertThat(commands).hasSize(1);

                assertThat(agent.run(commands.get(0).split(" ", -1)).err()).isEqualTo("1 row of orders restored\n");
                assertThat(agent.values(rows)).containsExactly("1 green tea 00FF -9 open", "3 rice  -9 open");
                assertThat(agent.run((commands.get(0) + " --overwrite").split(" ", -1))
                                .status())
                        .isZero();
                await().untilAsserted(() -> assertThat(staying.query(Statement.of("SELECT item FROM orders")))
                        .map(row -> row.getString("item"))
                        .containsExactly("green tea", "jam"));
            }
        }
    }

    @Test
    void rowsComeBackIntoRenamedColumns() {
        String renamed = RELEASE_1
                .replace("id ", "nr /* @corrosion renamed-from id */ ")
                .replace("item ", "product /* @corrosion renamed-from item */ ");
        deleteWhileAway(RELEASE_1, "orders", "VALUES (1, 'tea', NULL)", 1);
        try (Corrosion away = open("away", renamed)) {
            away.write(Statement.of("UPDATE orders SET product = 'green tea'"));
        }

        try (Corrosion staying = open("staying", RELEASE_1);
                TestAgent agent = new TestAgent(
                        directory.resolve("away"),
                        "",
                        HttpApiOptions.DEFAULT,
                        ignored -> open("away", renamed, seed(staying)))) {
            String command = await().until(
                            () -> COMMAND.matcher(
                                    String.join("\n", agent.node.status().warnings())),
                            Matcher::find)
                    .group(1);

            assertThat(agent.run(command.split(" ", -1)).err()).isEqualTo("1 row of orders restored\n");
            assertThat(agent.values("SELECT nr || product FROM orders")).containsExactly("1green tea");
        }
    }

    @Test
    void checkThatChangesWhileItsServiceIsRemovedIsNotSaved() {
        String schema = RELEASE_1 + CatalogTables.SCHEMA.sql();
        deleteWhileAway(schema, "checks", "(instance_id, check_id, kind) VALUES ('shop', 'ttl', 'ttl')", 1);
        try (Corrosion away = open("away", schema)) {
            away.write(Statement.of("UPDATE checks SET status = 'PASSING'"));
        }

        try (Corrosion staying = open("staying", schema);
                Corrosion away = open("away", schema, seed(staying))) {
            await().until(() -> away.status().counters().getOrDefault("corrosion.snapshots.installed", 0L) == 1);

            assertThat(away.status().warnings()).noneMatch(warning -> warning.contains("left out"));
            assertThat(directory.resolve("away")).isDirectoryNotContaining("glob:**left-out*");
        }
    }

    /** Leaves two stopped nodes, so that the one that was away can write before it meets the other again. */
    private void deleteWhileAway(String schema, String table, String values, long rows) {
        try (Corrosion staying = open("staying", schema)) {
            staying.write(Statement.of("INSERT INTO " + table + " " + values));
            try (Corrosion away = open("away", schema, seed(staying))) {
                await().until(() ->
                        away.query(Statement.of("SELECT 1 FROM " + table)).size() == rows);
            }
            staying.write(Statement.of("DELETE FROM " + table));
            await().until(() -> staying.status().counters().getOrDefault("corrosion.tombstones.collected", 0L) == rows);
        }
    }

    private static String seed(Corrosion node) {
        return "127.0.0.1:" + node.status().address().getPort();
    }

    private Corrosion open(String name, String schema, String... seeds) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve(name).resolve("corrosion.db"))
                .schema(schema)
                .bootstrap(List.of(seeds))
                .tombstoneRetention(Duration.ofSeconds(1))
                .syncInterval(Duration.ofMillis(200))
                .host("127.0.0.1")
                .port(0)
                .build());
    }
}
