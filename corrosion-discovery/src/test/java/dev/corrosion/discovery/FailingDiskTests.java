package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.registration.AbsentNodeReaper;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.discovery.registration.Machine;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.sql.Connection;
import java.sql.SQLException;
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
    private final CorrosionDiscovery discovery =
            new CorrosionDiscovery(caller, new LiveStreams(), DiscoveryOptions.DEFAULT);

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
    void followsAPeerMeanwhileAndCatchesUpAfterwards() {
        register(cluster.node(1), 1);
        await().until(() -> ports().equals(List.of(1)));
        cluster.stop(cluster.node(2));

        FailingDisk.fail(caller);
        cluster.start(cluster.node(2));
        cluster.awaitMembers(3);
        register(cluster.node(2), 2);
        cluster.stop(cluster.node(1));
        await().until(() -> ports().equals(List.of(2)));
        assertThat(discovery.instances(InstanceQuery.where("port = 2"))).isEmpty();
        assertThat(caller.status().warnings()).anyMatch(line -> line.startsWith("lookups follow member"));

        FailingDisk.repair(caller);
        await().until(() -> caller.status().warnings().stream().noneMatch(line -> line.startsWith("lookups")));
        assertThat(ports()).containsExactly(2);
        await().until(() -> caller.query(Statement.of("SELECT group_concat(port) FROM healthy_instances"))
                .get(0)
                .values()
                .contains("2"));
    }

    @Test
    @Tag("medium")
    void hasTheCatalogueOfItsSourceWhileTheWriterIsBusy() throws SQLException {
        Corrosion author = cluster.node(1).corrosion();
        DataSourceOptions patient = DataSourceOptions.defaults()
                .withTransactionTimeout(Duration.ofHours(1))
                .withIdleTimeout(Duration.ofHours(1));
        try (LiveCatalog followed = LiveCatalog.complete(caller);
                Connection busy = caller.dataSource(patient).getConnection()) {
            BusyWriter.occupy(busy);
            register(cluster.node(1), 1);
            register(cluster.node(1), 2);
            for (String sql : List.of(
                    "UPDATE services SET host = '127.0.0.1', metadata = x'00ff', weight = 1.5",
                    "INSERT INTO checks (instance_id, check_id) VALUES ('stock:1', 'a'), ('stock:1', 'b'), ('gone', 'a')",
                    "UPDATE checks SET status = 'passing' WHERE check_id = 'a'",
                    "DELETE FROM checks WHERE check_id = 'b'",
                    "UPDATE services SET namespace = 'other' WHERE port = 2",
                    "UPDATE services SET instance_id = 'renamed' WHERE port = 1",
                    "INSERT INTO machines (node_id, zone) SELECT DISTINCT node_id, 'west' FROM services",
                    "DELETE FROM services")) {
                author.write(Statement.of(sql));
                try (LiveCatalog stored = LiveCatalog.complete(author)) {
                    await().untilAsserted(
                                    () -> assertThat(content(followed)).as(sql).isEqualTo(content(stored)));
                    await().until(() -> ports().size()
                            == author.query(Statement.of("SELECT 1 FROM healthy_instances WHERE namespace = 'default'"))
                                    .size());
                }
            }
            assertThat(followed.current().fromPeer()).isTrue();
            busy.rollback();
            await().until(() -> !followed.current().fromPeer());
        }
    }

    private static List<?> content(LiveCatalog live) {
        Catalog now = live.current();
        return List.of(
                now.namespace("default").service("stock").instances(),
                now.namespace("other").service("stock").instances(),
                now.nodes().values().stream()
                        .map(node -> String.valueOf(node.row().get("node_zone")))
                        .sorted()
                        .toList());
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
