package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.discovery.registration.Machine;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.Disposable;

/** A caller whose writes fail while the instances of a service are replaced. */
class FailingDiskTests {

    private final TestCluster cluster = CatalogClusters.start(3);
    private final Corrosion caller = cluster.node(0).corrosion();
    private final CorrosionDiscovery discovery = new CorrosionDiscovery(caller, new LiveStreams());

    @AfterEach
    void close() {
        discovery.close();
        cluster.close();
    }

    private static void register(TestNode node, int port) {
        node.corrosion().write(ServiceRows.instance(node.corrosion(), "stock", "stock:" + port, port));
    }

    private List<Integer> ports() {
        return discovery.instances("stock").stream()
                .map(ServiceInstance::getPort)
                .toList();
    }

    @Test
    @Tag("medium")
    void followsTheMembersMeanwhileAndCatchesUpAfterwards() {
        register(cluster.node(1), 1);
        await().until(() -> ports().equals(List.of(1)));
        cluster.stop(cluster.node(2));

        FailingDisk.fail(caller);
        cluster.start(cluster.node(2));
        cluster.awaitMembers(3);
        register(cluster.node(2), 2);
        cluster.stop(cluster.node(1));
        await().until(() -> ports().isEmpty());

        FailingDisk.repair(caller);
        await().until(() -> ports().equals(List.of(2)));
        await().until(() -> caller.query(Statement.of("SELECT group_concat(port) FROM healthy_instances"))
                .get(0)
                .values()
                .contains("2"));
    }

    @Test
    void dropsACrashedInstance() {
        register(cluster.node(1), 1);
        await().until(() -> ports().equals(List.of(1)));

        InstanceQuery query = InstanceQuery.where("port = 1");
        AtomicInteger watched = new AtomicInteger();
        Disposable watching = discovery.watch(query).subscribe(found -> watched.set(found.size()));
        await().until(() -> watched.get() == 1);

        FailingDisk.fail(caller);
        cluster.kill(cluster.node(1));

        await().until(() -> ports().isEmpty() && discovery.instances(query).isEmpty() && watched.get() == 0);
        watching.dispose();
    }

    @Test
    void registryIsCreatedAndWritesItsMachineLater() {
        FailingDisk.fail(caller);
        cluster.stop(cluster.node(1));
        await().until(() -> !caller.syncState().isReady());

        CorrosionServiceRegistry registry =
                new CorrosionServiceRegistry(caller, new Machine("127.0.0.1", List.of(), "", "late", "", Map.of()));
        FailingDisk.repair(caller);

        await().until(() -> !caller.query(Statement.of("SELECT 1 FROM machines WHERE zone = 'late'"))
                .isEmpty());
        registry.close();
    }

    @Test
    void reaperWritesNothing() {
        FailingDisk.fail(caller);
        cluster.stop(cluster.node(1));
        await().until(() -> !caller.syncState().isCurrent());

        try (AbsentNodeReaper reaper = new AbsentNodeReaper(caller, Duration.ZERO, Clock.systemUTC())) {
            reaper.check(); // any write would throw
        }
        assertThat(caller.syncState().isReady()).isFalse();
    }
}
