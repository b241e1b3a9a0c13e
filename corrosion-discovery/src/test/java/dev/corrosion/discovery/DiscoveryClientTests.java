package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.LiveStreams;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.InstanceProperties;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryProperties;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryProperties;

/**
 * Runs the contracts against the clients of this module and, to verify the contracts themselves, against Spring Cloud's
 * simple clients.
 */
@NullUnmarked
class DiscoveryClientTests {

    private static final int ORDER = 7;

    private static FakeCluster cluster;
    private static CorrosionDiscovery discovery;

    @BeforeAll
    static void register() throws SQLException {
        cluster = new FakeCluster();
        Corrosion node = cluster.join(1, Instant.EPOCH);
        cluster.write(
                ServiceRows.instance(node, "orders", "orders-1", 80),
                ServiceRows.set("orders-1", "zone = 'north'"),
                ServiceRows.instance(node, "orders", "orders-2", 443),
                ServiceRows.set("orders-2", "zone = 'north', host = '10.0.0.2', secure = 1, scheme = 'https'"),
                ServiceRows.instance(node, "mail", "mail-1", 25),
                ServiceRows.set("mail-1", "host = 'fd00::1'"));
        discovery = new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT);
    }

    @AfterAll
    static void close() throws SQLException {
        discovery.close();
        cluster.close();
    }

    private static Map<String, List<InstanceProperties>> simple() {
        return Map.of(
                "orders",
                List.of(
                        simple("orders", "orders-1", "http://10.0.0.1:80"),
                        simple("orders", "orders-2", "https://10.0.0.2:443")),
                "mail",
                List.of(simple("mail", "mail-1", "http://[fd00::1]:25")));
    }

    private static InstanceProperties simple(String service, String id, String uri) {
        InstanceProperties properties = new InstanceProperties();
        properties.setInstanceId(id);
        properties.setServiceId(service);
        properties.setUri(URI.create(uri));
        properties.setMetadata(new HashMap<>(Map.of("zone", "north")));
        return properties;
    }

    @Test
    void changedMetadataStaysOutOfTheCatalogue() {
        DiscoveryClient client = new CorrosionDiscoveryClient(discovery, ORDER, OtherDiscoveryClients.NONE);
        ServiceInstance shared = discovery.instances("orders").get(0);
        ServiceInstance own = client.getInstances("orders").get(0);
        assertThat(own).isEqualTo(shared).hasSameHashCodeAs(shared);

        own.getMetadata().clear();
        new CorrosionReactiveDiscoveryClient(discovery, ORDER)
                .getInstances("orders")
                .doOnNext(instance -> instance.getMetadata().remove("zone"))
                .blockLast();

        assertThat(own).isNotEqualTo(shared);
        assertThat(List.of(shared, client.getInstances("orders").get(0)))
                .allSatisfy(instance -> assertThat(instance.getMetadata()).containsEntry("zone", "north"));
    }

    /** The suppliers of zones and hints read the whole list for each call, on all threads. */
    @Test
    void callsReadTheListOfASupplierWithoutTakingTurns() {
        List<ServiceInstance> supplied = new InstanceCopies().reused(discovery.instances("orders"));
        ServiceInstance first = supplied.get(0);

        synchronized (supplied) {
            assertThat(CompletableFuture.supplyAsync(() -> supplied.get(0), task -> new Thread(task).start()))
                    .succeedsWithin(Duration.ofMinutes(1))
                    .isSameAs(first);
        }
    }

    @Nested
    class CorrosionClient extends DiscoveryClientContract {
        @Override
        DiscoveryClient client() {
            return new CorrosionDiscoveryClient(discovery, ORDER, OtherDiscoveryClients.NONE);
        }
    }

    @Nested
    class SimpleClient extends DiscoveryClientContract {
        @Override
        DiscoveryClient client() {
            SimpleDiscoveryProperties properties = new SimpleDiscoveryProperties();
            properties.setOrder(ORDER);
            properties.setInstances(simple());
            properties.afterPropertiesSet();
            return new SimpleDiscoveryClient(properties);
        }
    }

    @Nested
    class ReactiveCorrosionClient extends ReactiveDiscoveryClientContract {
        @Override
        ReactiveDiscoveryClient client() {
            return new CorrosionReactiveDiscoveryClient(discovery, ORDER);
        }
    }

    @Nested
    class ReactiveSimpleClient extends ReactiveDiscoveryClientContract {
        @Override
        ReactiveDiscoveryClient client() {
            SimpleReactiveDiscoveryProperties properties = new SimpleReactiveDiscoveryProperties();
            properties.setOrder(ORDER);
            properties.setInstances(simple());
            properties.afterPropertiesSet();
            return new SimpleReactiveDiscoveryClient(properties);
        }
    }
}
