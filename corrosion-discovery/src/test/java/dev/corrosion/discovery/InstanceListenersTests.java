package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.LiveStreams;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@NullUnmarked
class InstanceListenersTests {

    private final List<Integer> received = new CopyOnWriteArrayList<>();
    private FakeCluster cluster;
    private Corrosion node;
    private CorrosionDiscovery discovery;

    @BeforeEach
    void createNode() throws SQLException {
        cluster = new FakeCluster();
        node = cluster.join(1, Instant.EPOCH);
        discovery = new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT);
    }

    @AfterEach
    void close() throws SQLException {
        discovery.close();
        cluster.close();
    }

    private void register(int number) {
        cluster.write(ServiceRows.instance(node, "orders", "o" + number, 80));
    }

    @Test
    void receivesCurrentInstancesAndChangesOnOwnThread() {
        List<String> threads = new CopyOnWriteArrayList<>();
        discovery.addListener("orders", instances -> {
            threads.add(Thread.currentThread().getName());
            received.add(instances.size());
        });
        await().untilAsserted(() -> assertThat(received).containsExactly(0));
        cluster.write(ServiceRows.instance(node, "mail", "m", 25));
        register(1);

        await().untilAsserted(() -> assertThat(received).containsExactly(0, 1));
        assertThat(threads).containsOnly("corrosion-discovery-orders");
    }

    @Test
    void blockingListenerDelaysNoOthersAndReceivesLatestInstances() throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch go = new CountDownLatch(1);
        discovery.addListener("orders", instances -> {
            received.add(instances.size());
            blocked.countDown();
            awaitQuietly(go);
        });
        List<Integer> other = new CopyOnWriteArrayList<>();
        discovery.addListener("orders", instances -> other.add(instances.size()));
        blocked.await();
        for (int i = 1; i <= 5; i++) {
            register(i);
        }
        await().untilAsserted(() -> assertThat(other).contains(5));
        go.countDown();

        await().untilAsserted(() -> assertThat(received).containsExactly(0, 5));
    }

    @Test
    void failingListenerReceivesNextChange() {
        discovery.addListener("orders", instances -> {
            received.add(instances.size());
            throw new IllegalStateException("expected");
        });
        await().untilAsserted(() -> assertThat(received).containsExactly(0));
        register(1);

        await().untilAsserted(() -> assertThat(received).containsExactly(0, 1));
    }

    @Test
    void closedListenerReceivesNothing() {
        List<Integer> other = new CopyOnWriteArrayList<>();
        CorrosionDiscovery.Listening handle =
                discovery.addListener("orders", InstanceFilter.ANY, instances -> received.add(instances.size()));
        await().untilAsserted(() -> assertThat(received).containsExactly(0));
        handle.close();
        handle.close();
        discovery.addListener("orders", instances -> other.add(instances.size()));
        register(1);

        await().untilAsserted(() -> assertThat(other).contains(1));
        assertThat(received).containsExactly(0);
    }

    @Test
    void limitsNumberOfListeners() {
        List<CorrosionDiscovery.Listening> all = new ArrayList<>();
        for (int i = 0; i < CorrosionDiscovery.MAX_LISTENERS; i++) {
            all.add(discovery.addListener("orders", instances -> {}));
        }
        assertThatExceptionOfType(IllegalStateException.class)
                .isThrownBy(() -> discovery.addListener("orders", instances -> {}))
                .withMessageContaining("close those");
        all.get(0).close();
        discovery.addListener("orders", instances -> received.add(1));
        await().untilAsserted(() -> assertThat(received).containsExactly(1));
    }

    @Test
    void immediateListenerIsCalledBeforeWriteReturnsDespiteFailingListener() {
        List<String> events = new ArrayList<>();
        discovery.addImmediateListener(event -> {
            throw new IllegalStateException("expected");
        });
        CorrosionDiscovery.Listening handle = discovery.addImmediateListener(event -> events.add(
                event.serviceId() + discovery.instances(event.serviceId()).size()));
        register(1);
        assertThat(events).containsExactly("orders1");
        handle.close();
        register(2);
        assertThat(events).hasSize(1);
        assertThat(discovery.instances("orders")).hasSize(2);
    }

    @Test
    void combinesChangesOfOneTransactionIntoOneEvent() {
        List<ServiceChangedEvent> events = new ArrayList<>();
        discovery.addImmediateListener(events::add);
        cluster.atomically(() -> {
            register(1);
            register(2);
            register(3);
        });
        assertThat(events).singleElement().satisfies(event -> assertThat(event.added())
                .hasSize(3));
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
