package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.Disposable;

/**
 * Lookups of a service under different spellings of its name. One instance was registered by an earlier release, which
 * did not convert names.
 */
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class ServiceNameSpellingTests {

    private FakeCluster cluster;
    private Corrosion node;
    private CorrosionDiscovery discovery;

    @BeforeEach
    void register() throws SQLException {
        cluster = new FakeCluster();
        node = cluster.join(1, Instant.EPOCH);
        cluster.write(
                ServiceRows.instance(node, "Order-Service", "new", 80),
                ServiceRows.instance(node, "Order Service", "old", 81));
        discovery = new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT);
    }

    @AfterEach
    void close() throws SQLException {
        discovery.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Order-Service",
                "order-service",
                "ORDER-SERVICE",
                "order_service",
                "Order Service",
                "order.service"
            })
    void findsAllInstancesByAnySpelling(String spelling) {
        assertThat(new CorrosionDiscoveryClient(discovery, 0, OtherDiscoveryClients.NONE).getInstances(spelling))
                .extracting(ServiceInstance::getInstanceId)
                .containsExactly("new", "old");
        assertThat(new CorrosionReactiveDiscoveryClient(discovery, 0)
                        .getInstances(spelling)
                        .map(ServiceInstance::getServiceId)
                        .collectList()
                        .block())
                .containsExactly("Order-Service", "Order-Service");
        assertThat(discovery.watch(spelling).blockFirst()).hasSize(2);
        assertThat(discovery.instances(spelling, InstanceFilter.ANY)).hasSize(2);
    }

    /** Spring Cloud Gateway creates a route to {@code lb://name} for each listed service. */
    @Test
    void listsServiceOnceUnderValidHostName() {
        assertThat(discovery.services()).containsExactly("Order-Service");
    }

    @Test
    void viewsIgnoreCase() {
        assertThat(discovery.instances(InstanceQuery.where("service = ?", "ORDER-service")))
                .extracting(ServiceInstance::getInstanceId)
                .containsExactly("new");
        assertThat(cluster.query(Statement.of("SELECT service FROM service_instances WHERE service = 'order service'")))
                .extracting(row -> row.getString("service"))
                .containsExactly("Order Service");
    }

    /** Otherwise SQLite would read the rows of all services. */
    @Test
    void viewUsesIndexForQueriesOfOneService() {
        assertThat(cluster.query(Statement.of("EXPLAIN QUERY PLAN SELECT * FROM healthy_instances"
                        + " WHERE namespace = 'default' AND service = 'orders'")))
                .extracting(row -> row.getString("detail"))
                .anyMatch(step -> step.contains("services_by_name (namespace=? AND service=?)"));
    }

    @Test
    void liveQueryIgnoresCase(@TempDir Path directory) {
        try (Corrosion real = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("a.db"))
                .schema(CatalogTables.SCHEMA.sql())
                .host("127.0.0.1")
                .port(0)
                .build())) {
            Queue<List<Row>> results = new ConcurrentLinkedQueue<>();
            Disposable following = real.live(
                            Statement.of("SELECT instance_id FROM service_instances WHERE service = 'BILLING'"))
                    .subscribe(results::add);
            real.write(ServiceRows.instance(real, "billing", "b", 80));
            await().until(() -> results.stream().anyMatch(rows -> rows.size() == 1));
            following.dispose();
        }
    }

    @Test
    void selectsBestStandingAcrossSpellings() {
        cluster.write(
                ServiceRows.instance(node, "ORDER-SERVICE", "suspect", 82),
                ServiceRows.set("suspect", "node_id = 'gone'"),
                ServiceRows.set("old", "status = 'DOWN'"));
        assertThat(discovery.instances("order-service"))
                .extracting(ServiceInstance::getInstanceId)
                .containsExactly("new");
    }

    @Test
    void publishesOneEventPerChangeForAllSpellings() {
        List<ServiceChangedEvent> events = new ArrayList<>();
        discovery.addImmediateListener(events::add);
        cluster.write(ServiceRows.set("old", "status = 'DOWN'"), ServiceRows.set("new", "port = 90"));
        assertThat(events).singleElement().satisfies(event -> {
            assertThat(event.serviceId()).isEqualTo("Order-Service");
            assertThat(event.removed()).hasSize(1);
            assertThat(event.updated()).hasSize(1);
        });
    }

    @Test
    void appliesQueryTagsToAnySpelling() {
        DiscoveryOptions options =
                DiscoveryOptions.of("default", false, List.of(), Map.of("order_service", List.of("canary")));
        cluster.write(ServiceRows.set("old", "tags = '[\"canary\"]'"));
        try (CorrosionDiscovery filtered = new CorrosionDiscovery(node, new LiveStreams(), options)) {
            assertThat(filtered.instances("Order-Service"))
                    .extracting(ServiceInstance::getInstanceId)
                    .containsExactly("old");
        }
    }

    @Test
    void warnsAboutDifferentNamesTreatedAsOneService(CapturedOutput output) {
        assertThat(output.getOut()).doesNotContain("are treated as one");
        cluster.write(ServiceRows.instance(node, "order.service", "other", 83));
        assertThat(discovery.instances("order.service")).hasSize(3);
        assertThat(output.getOut()).contains("Services 'Order-Service' and 'order.service' are treated as one");
    }

    @Test
    void findsServiceWithInvalidHostNameByExactName() {
        cluster.write(ServiceRows.instance(node, "!!!", "odd", 84));
        assertThat(discovery.instances("!!!")).hasSize(1);
        assertThat(discovery.instances("!!")).isEmpty();
    }
}
