package dev.corrosion.agent;

import static dev.corrosion.stored.StoredData.assertStoredRows;
import static dev.corrosion.stored.StoredData.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.stored.StoredData;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Opens the data directories that releases have really written. */
class StoredDataTests {

    private static final Statement NEW_ITEM = Statement.of("INSERT INTO items (id, title) VALUES (3, 'new')");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path directory;

    StoredDataTests(@TempDir Path directory) {
        this.directory = directory;
    }

    static List<String> directories() throws IOException {
        return StoredData.releasesWith("data/corrosion.db");
    }

    static List<String> agents() throws IOException {
        return StoredData.releasesWith("data/corrosion.db-registrations");
    }

    @Test
    void previousReleaseHasItsFiles() throws IOException {
        String previous =
                Files.readString(Path.of("../compatibility/previous-release")).strip();

        assertThat(agents())
                .as("releases in testing/compatibility/stored-data, whose README says how to add one")
                .contains(previous);
    }

    @ParameterizedTest
    @MethodSource("directories")
    void nodeKeepsItsRowsIdAndSubscription(String release) throws IOException {
        StoredData stored = StoredData.unpack(release, directory);

        try (Corrosion node = Corrosion.open(stored.options(stored.data()).build())) {
            assertStoredRows(node);
            assertThat(node.actorId()).isEqualTo(stored.actor());
            assertThat(node.write(NEW_ITEM).version()).isGreaterThan(stored.version());
            assertThat(node.subscribe(
                                    node.subscription(stored.subscription()).orElseThrow(),
                                    SubscriptionOptions.DEFAULT.durable().from(stored.subscription(), 0))
                            .ofType(RowChange.class)
                            .map(change -> change.changeId() + " " + change.type() + " "
                                    + change.row().values())
                            .take(5)
                            .collectList()
                            .block(Duration.ofMinutes(2)))
                    .containsExactly(
                            "1 UPDATE [2, after]",
                            "2 DELETE [3, deleted]",
                            "3 DELETE [4, first life]",
                            "4 INSERT [4, second life]",
                            "5 INSERT [3, new]");
        }
    }

    /** Rows are plain SQLite, but a node can send them only if it understands their clocks and its ledger. */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("directories")
    void newNodeGetsTheRowsAndChangesThem(String release) throws IOException {
        StoredData stored = StoredData.unpack(release, directory);

        try (Corrosion old = Corrosion.open(stored.options(stored.data()).build());
                Corrosion added = Corrosion.open(stored.options(directory.resolve("added"))
                        .bootstrap(List.of("127.0.0.1:" + old.status().address().getPort()))
                        .build())) {
            await().ignoreExceptions().untilAsserted(() -> assertStoredRows(added));
            await().until(() -> added.unavailable().isEmpty());
            added.write(
                    NEW_ITEM,
                    Statement.of("DELETE FROM items WHERE id = 1"),
                    Statement.of("UPDATE items SET title = 'changed' WHERE id = 2"));

            await().untilAsserted(() -> assertThat(rows(old, "SELECT id, title FROM items ORDER BY id"))
                    .containsExactly("[2, changed]", "[3, new]", "[4, second life]"));
        }
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("agents")
    void agentKeepsItsDatabasesRegistrationsAndDrain(String release) throws Exception {
        StoredData stored = StoredData.unpack(release, directory);

        try (ConfigurableApplicationContext agent = runAgent(stored)) {
            CorrosionDatabases databases = agent.getBean(CorrosionDatabases.class);
            assertStoredRows(databases.global());
            assertThat(databases.global().actorId()).isEqualTo(stored.actor());
            assertRegistrations(agent);

            Corrosion orders = Objects.requireNonNull(databases.named().get("orders"));
            await().until(() -> orders.unavailable().isEmpty());
            assertThat(orders.status().versions()).as("its only writer").containsOnlyKeys(orders.actorId());
            orders.write(Statement.of("INSERT INTO orders VALUES (3, 'new')"));
            assertThat(rows(orders, "SELECT * FROM orders ORDER BY id")).containsExactly("[1, tea]", "[3, new]");
        }
    }

    /** Releases before the log have only these files, which 3269f15c leaves beside its log. */
    @Tag("long")
    @Test
    void agentReadsRegistrationsFromOneFileEach() throws Exception {
        StoredData stored = StoredData.unpack("3269f15c", directory);
        Files.delete(stored.data().resolve("corrosion.db-registrations/log"));

        try (ConfigurableApplicationContext agent = runAgent(stored)) {
            assertRegistrations(agent);
        }
    }

    private void assertRegistrations(ConfigurableApplicationContext agent) throws Exception {
        // An agent that cannot read its files takes the instances from the catalogue, and then warns or loses the
        // maintenance.
        Corrosion node = agent.getBean(CorrosionDatabases.class).global();
        await().untilAsserted(() -> assertThat(send(agent, "GET", "agent/checks", ""))
                .contains("db-alive", "_node_maintenance", "upgrade"));
        assertThat(node.status().warnings()).noneMatch(warning -> warning.contains("registrations"));
        assertThat(send(agent, "GET", "agent/services", ""))
                .contains("\"web-1\"", "\"blue\"", "\"web-2\"", "\"db-1\"")
                .doesNotContain("gone");
        assertThat(rows(node, "SELECT service, version, share = 0, reason FROM traffic_rules"))
                .containsExactly("[web, 2, 1, faulty]");

        send(agent, "PUT", "agent/maintenance?enable=false", "");
        send(agent, "PUT", "agent/service/register", """
                {"ID": "web-3", "Name": "web", "Address": "127.0.0.1", "Port": 5}""");
        await().untilAsserted(() -> assertThat(send(agent, "GET", "health/service/web?passing", ""))
                .contains("web-1", "web-3")
                .doesNotContain("web-2"));
    }

    private static ConfigurableApplicationContext runAgent(StoredData stored) {
        return AgentApplication.run(
                "--corrosion.node.name=stored",
                "--corrosion.node.data-directory=" + stored.data(),
                "--corrosion.schema.locations=file:" + stored.schema() + "/*.sql",
                "--corrosion.store.tombstone-retention=" + StoredData.TOMBSTONE_RETENTION,
                "--corrosion.http.port=0",
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0",
                "--corrosion.database.held[0].name=orders",
                "--corrosion.database.held[0].port=0");
    }

    private String send(ConfigurableApplicationContext agent, String method, String path, String body)
            throws IOException, InterruptedException {
        int port = agent.getBean(HttpServerLifecycle.class).port();
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/" + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
