package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.ServiceInstance;

/** The catalogue in memory shows an instance and its checks as one transaction has left them. */
class CatalogTransactionTests {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void instanceWithCriticalCheckIsNeverCallable(boolean joinedInMemory, @TempDir Path directory) {
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                        .database(directory.resolve("data.db"))
                        .schema(CatalogTables.SCHEMA.sql())
                        .port(0)
                        .build());
                LiveCatalog catalog =
                        joinedInMemory ? LiveCatalog.complete(node) : LiveCatalog.ofNamespace(node, "default");
                CorrosionDiscovery discovery =
                        new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT, catalog)) {
            List<ServiceInstance> called = new CopyOnWriteArrayList<>();
            discovery.addImmediateListener(event -> called.addAll(discovery.instances("web")));
            for (int i = 0; i < 30; i++) {
                node.write(
                        ServiceRows.instance(node, "web", "w", 80),
                        Statement.of("UPDATE services SET host = '127.0.0.1'"),
                        Statement.of(
                                "INSERT INTO checks (instance_id, check_id, status) VALUES ('w', 'ttl', 'CRITICAL')"));
                awaitListed(discovery, 1);
                node.write(Statement.of("DELETE FROM services"), Statement.of("DELETE FROM checks"));
                awaitListed(discovery, 0);
            }
            assertThat(called).isEmpty();
            assertThat(node.status().subscriptions())
                    .filteredOn(subscription -> subscription.tables().contains("services")
                            || subscription.tables().contains("checks"))
                    .as("maintained, not run again after each change")
                    .hasSize(joinedInMemory ? 2 : 1)
                    .allMatch(subscription -> subscription.tier() < 4);
        }
    }

    @Test
    void tablesAreDeclaredWithPriority(@TempDir Path directory) {
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("data.db"))
                .schema(CatalogTables.SCHEMA.sql() + "CREATE TABLE orders (id TEXT PRIMARY KEY);")
                .port(0)
                .build())) {
            assertThat(node.status().tables())
                    .filteredOn(
                            table -> NodeInternals.of(node).hasPriority(List.of(Statement.of("DELETE FROM " + table))))
                    .containsExactlyInAnyOrder("machines", "services", "checks", "traffic_rules");
        }
    }

    private static void awaitListed(CorrosionDiscovery discovery, int instances) {
        await().until(() -> discovery.catalog().service("web").instances().size() == instances);
    }
}
