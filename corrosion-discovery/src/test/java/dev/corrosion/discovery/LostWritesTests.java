package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.discovery.registration.Registrations;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application moves to an agent that lacks its last writes, for which its client would wait longer than a test may take. */
@Tag("medium")
@NullUnmarked
class LostWritesTests {

    private static final Statement OWN_ROWS = Statement.of("SELECT name FROM machines WHERE node_id = 'own'");

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<Integer> subscribedSizes = new CopyOnWriteArrayList<>();
    private TestCluster cluster;
    private TestNode next;
    private CorrosionClient client;
    private CorrosionDiscovery discovery;
    private CorrosionServiceRegistry registry;
    private CorrosionRegistration registration;

    private <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    private AgentRelay serve(TestNode node) throws IOException {
        HttpApi api = closing(new HttpApi(node.corrosion(), HttpApiOptions.DEFAULT));
        HttpServer server = closing(HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0)));
        return closing(new AgentRelay(server.address().getPort()));
    }

    @BeforeEach
    void loseWritesAndMove() throws IOException {
        cluster = closing(CatalogClusters.start(3));
        TestNode first = cluster.nodes().get(0);
        next = cluster.nodes().get(1);
        AgentRelay toFirst = serve(first);
        client = closing(CorrosionClient.connect(
                ClientOptions.of(List.of(toFirst.address(), serve(next).address()))
                        .withTimeouts(Duration.ofMinutes(2), Duration.ofHours(1))));
        discovery = closing(new CorrosionDiscovery(client, new LiveStreams(), DiscoveryOptions.DEFAULT));
        registry = Registrations.registry(client);
        resources.push(registry::close);
        resources.push(client); // ends the calls that still wait
        client.live(OWN_ROWS).map(List::size).subscribe(subscribedSizes::add);

        cluster.isolate(first);
        client.write(Statement.of("INSERT INTO machines (node_id, name) VALUES ('own', 'lost')"));
        registration = registry.registration("orders").port(8080).build();
        registry.register(registration);
        await().until(() ->
                subscribedSizes.contains(1) && discovery.instances("orders").size() == 1);
        toFirst.suspend();
        await().until(() -> client.actorId().equals(next.corrosion().actorId()));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void onlyTheApplicationsOwnQueriesWait() {
        CompletableFuture<List<Row>> query = inBackground(() -> client.query(OWN_ROWS));
        CompletableFuture<List<CorrosionServiceInstance>> joined = inBackground(() ->
                discovery.instances(InstanceQuery.where("EXISTS (SELECT 1 FROM machines WHERE name = ?)", "lost")));

        addStock("UP");
        await().until(() -> discovery.instances("stock").size() == 1);
        try (CorrosionDiscovery another = new CorrosionDiscovery(client, new LiveStreams(), DiscoveryOptions.DEFAULT)) {
            assertThat(another.instances("stock")).hasSize(1);
        }

        assertThat(query).isNotDone();
        assertThat(joined).isNotDone();
        cluster.heal();
        assertThat(query.join()).hasSize(1);
        assertThat(joined.join()).isNotEmpty();
        assertThat(subscribedSizes).isSorted();
    }

    @Test
    @Tag("long")
    void keepsItsRegistrationCurrent() {
        awaitRegistered();
        next.write("DELETE FROM services");
        awaitRegistered();

        registry.deregister(registration);
        assertThat(next.query("SELECT 1 FROM services")).isEmpty();
    }

    @Test
    @Tag("long")
    void readsTheDiagnosisForItsHealth() {
        addStock("DOWN");

        assertThat(Diagnosis.current(client).findings(client.status()))
                .anySatisfy(finding -> assertThat(finding.toString()).contains("stock"));
    }

    private void addStock(String status) {
        next.write(
                "INSERT INTO services (instance_id, service, host, port, status, node_id, node_started)"
                        + " VALUES ('s', 'stock', '127.0.0.1', 9000, ?, ?, ?)",
                status,
                next.corrosion().actorId().toString(),
                next.corrosion().status().startedAt().toEpochMilli());
    }

    private void awaitRegistered() {
        await().until(() ->
                next.query("SELECT 1 FROM services WHERE service = 'orders'").size() == 1);
    }

    private static <T> CompletableFuture<T> inBackground(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> new Thread(task).start());
    }
}
