package dev.corrosion.discovery;

import static dev.corrosion.discovery.registration.Registrations.registration;
import static dev.corrosion.discovery.registration.Registrations.registry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.SyncState.Phase;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.spring.LiveStreams;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.mockito.AdditionalAnswers;
import org.mockito.Mockito;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

@NullUnmarked
class CorrosionDiscoveryTests {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private FakeCluster cluster;
    private Corrosion localNode;
    private Corrosion remoteNode;
    private Corrosion thirdNode;
    private CorrosionServiceRegistry remoteRegistry;
    private LiveStreams liveStreams;
    private CorrosionDiscovery discovery;

    private final Sinks.Many<SyncState> states = Sinks.many().replay().latest();

    @BeforeEach
    void createThreeNodesWithOrdersOnSecond() throws SQLException {
        cluster = new FakeCluster();
        localNode = cluster.join(1, START);
        remoteNode = cluster.join(2, START);
        thirdNode = cluster.join(3, START);
        remoteRegistry = registry(remoteNode);
        remoteRegistry.register(registration(remoteNode, "orders", 9000));
        liveStreams = new LiveStreams();
        discovery = new CorrosionDiscovery(localNode, liveStreams, DiscoveryOptions.DEFAULT);
    }

    @AfterEach
    void close() throws SQLException {
        discovery.close();
        remoteRegistry.close();
        cluster.close();
    }

    private List<ServiceInstance> orders() {
        return new CorrosionDiscoveryClient(discovery, 0, OtherDiscoveryClients.NONE).getInstances("orders");
    }

    @Test
    void returnsRegisteredInstancesAfterConstruction() {
        assertThat(orders()).singleElement().satisfies(instance -> {
            assertThat(instance.getUri()).hasToString("http://127.0.0.1:9000");
            assertThat(instance.getMetadata()).containsEntry("zone", "z\"1");
            assertThat(instance.getInstanceId())
                    .isEqualTo("orders:" + remoteNode.actorId().shortId() + ":9000");
        });
        assertThat(new CorrosionDiscoveryClient(discovery, 0, OtherDiscoveryClients.NONE).getServices())
                .containsExactly("orders");
    }

    @Test
    void excludesInstancesOfNodesThatAreDownOrLeftButNotSuspect() {
        cluster.state(remoteNode, Member.State.SUSPECT);
        assertThat(orders()).hasSize(1);
        cluster.state(remoteNode, Member.State.DOWN);
        assertThat(orders()).isEmpty();
        cluster.state(remoteNode, Member.State.ALIVE);
        assertThat(orders()).hasSize(1);
        cluster.state(remoteNode, Member.State.LEFT);
        assertThat(orders()).isEmpty();
    }

    @Test
    void excludesRowsFromEarlierRunOfRestartedNode() {
        var client = new CorrosionDiscoveryClient(discovery, 0, OtherDiscoveryClients.NONE);
        cluster.write(ServiceRows.instance(cluster.join(4, START), "mail", "mail:1", 25));
        assertThat(client.getInstances("mail")).hasSize(1);
        Corrosion restarted = cluster.join(4, START.plusSeconds(60));
        assertThat(client.getInstances("mail")).isEmpty();

        cluster.write(ServiceRows.instance(restarted, "mail", "mail:2", 26));

        assertThat(client.getInstances("mail"))
                .extracting(ServiceInstance::getPort)
                .containsExactly(26);
    }

    @Test
    void restartedNodeDeletesRowsOfEarlierRun() {
        cluster.write(ServiceRows.instance(cluster.join(4, START), "mail", "mail:1", 25));

        registry(cluster.join(4, START.plusSeconds(60))).close();

        assertThat(cluster.query(Statement.of("SELECT * FROM services WHERE service = 'mail'")))
                .isEmpty();
    }

    @Test
    void returnsInstancesOfUnknownNodesWhileAlone() {
        cluster.removeMember(remoteNode);
        assertThat(orders()).isEmpty();

        cluster.removeMember(thirdNode);

        assertThat(orders()).hasSize(1);
    }

    @Test
    void excludesInstancesWithoutPort() {
        remoteRegistry.register(registration(remoteNode, "worker", 0));

        assertThat(new CorrosionDiscoveryClient(discovery, 0, OtherDiscoveryClients.NONE).getInstances("worker"))
                .isEmpty();
        assertThat(cluster.query(Statement.of("SELECT * FROM services WHERE service = 'worker'")))
                .hasSize(1);
    }

    @Test
    void excludesInstancesOutOfService() {
        remoteRegistry.setStatus(registration(remoteNode, "orders", 9000), "OUT_OF_SERVICE");
        assertThat(orders()).isEmpty();
        remoteRegistry.setStatus(registration(remoteNode, "orders", 9000), "UP");
        assertThat(orders()).hasSize(1);
    }

    @Test
    void watchEmitsCurrentInstancesAndChangesUntilShutdown() {
        StepVerifier.create(discovery.watch("orders").map(List::size))
                .expectNext(1)
                .then(() -> remoteRegistry.register(registration(remoteNode, "payments", 9001)))
                .then(() -> remoteRegistry.register(registration(remoteNode, "orders", 9002)))
                .expectNext(2)
                .then(() -> cluster.state(remoteNode, Member.State.DOWN))
                .expectNext(0)
                .then(liveStreams::stop)
                .verifyComplete();
    }

    @Test
    void changesReportAddedUpdatedAndRemovedInstances() {
        StepVerifier.create(discovery.changes())
                .assertNext(event -> assertThat(event.added()).hasSize(1))
                .then(() -> remoteRegistry.register(remoteRegistry
                        .registration("orders")
                        .host("elsewhere")
                        .port(9000)
                        .build()))
                .assertNext(event -> assertThat(event.updated())
                        .extracting(ServiceInstance::getHost)
                        .containsExactly("elsewhere"))
                .then(() -> remoteRegistry.deregister(registration(remoteNode, "orders", 9000)))
                .assertNext(event -> {
                    assertThat(event.removed()).hasSize(1);
                    assertThat(event.instances()).isEmpty();
                })
                .thenCancel()
                .verify();
    }

    @Test
    void reactiveClientIsColdAndCompletes() {
        var instances = new CorrosionReactiveDiscoveryClient(discovery, 0).getInstances("orders");
        remoteRegistry.deregister(registration(remoteNode, "orders", 9000));

        StepVerifier.create(instances).verifyComplete();
    }

    @Test
    void keepsLastSnapshotAndFailsProbeWhenSubscriptionFails() {
        var client = new CorrosionDiscoveryClient(discovery, 0, OtherDiscoveryClients.NONE);
        client.probe();

        cluster.failFeeds(new CorrosionException("disk failure"));

        assertThatExceptionOfType(CorrosionException.class)
                .isThrownBy(client::probe)
                .withMessageContaining("disk failure");
        StepVerifier.create(new CorrosionReactiveDiscoveryClient(discovery, 0).reactiveProbe())
                .verifyError(CorrosionException.class);
        assertThat(orders()).hasSize(1);
        cluster.failFeeds(null);
        await().ignoreExceptions().untilAsserted(client::probe);
    }

    @Test
    void keepsLastSnapshotWhileNodeIsStoppedAndResumesAfterwards() {
        var client = new CorrosionDiscoveryClient(discovery, 0, OtherDiscoveryClients.NONE);

        remoteRegistry.close(); // it would restore its row
        cluster.write(ServiceRows.instance(remoteNode, "orders", "one", 9000));
        cluster.stop();
        cluster.write(Statement.of("UPDATE services SET port = 9999"));

        assertThatExceptionOfType(CorrosionException.class)
                .isThrownBy(client::probe)
                .withMessageContaining("The node is stopped");
        assertThat(orders()).extracting(ServiceInstance::getPort).containsExactly(9000);

        cluster.start();

        assertThat(orders()).extracting(ServiceInstance::getPort).containsExactly(9999);
        client.probe();
        cluster.write(Statement.of("UPDATE services SET port = 9998"));
        assertThat(orders()).extracting(ServiceInstance::getPort).containsExactly(9998);
    }

    @Test
    void invalidRowDoesNotAffectOtherInstances() {
        cluster.write(Statement.of("INSERT INTO services (instance_id, service, metadata, status)"
                + " VALUES ('broken', 'orders', 'not json', 'UP')"));

        assertThat(orders()).hasSize(1);
    }

    @Test
    void lookupsOfNewNodeWaitForTheCatalogue() throws Exception {
        Corrosion joining = nodeWithStates();
        enter(Phase.JOINING, "it is copying");
        try (CorrosionDiscovery early = new CorrosionDiscovery(joining, liveStreams, DiscoveryOptions.DEFAULT)) {
            var reactive = new CorrosionReactiveDiscoveryClient(early, 0)
                    .getInstances("mail")
                    .collectList()
                    .toFuture();
            var blocking = new FutureTask<>(
                    () -> new CorrosionDiscoveryClient(early, 0, OtherDiscoveryClients.NONE).getInstances("mail"));
            Thread caller = new Thread(blocking);
            caller.start();
            await().until(() -> caller.getState() == Thread.State.WAITING);
            assertThatThrownBy(early::probe).hasMessageContaining("it is copying");

            cluster.write(ServiceRows.instance(thirdNode, "mail", "mail:1", 25));
            enter(Phase.CURRENT, "");
            assertThat(reactive.join()).hasSize(1);
            assertThat(blocking.get()).hasSize(1);
        }
    }

    private Corrosion nodeWithStates() {
        Corrosion node = Mockito.mock(Corrosion.class, AdditionalAnswers.delegatesTo(localNode));
        Mockito.doAnswer(call -> states.asFlux().blockFirst().unavailable())
                .when(node)
                .unavailable();
        Mockito.doReturn(states.asFlux()).when(node).syncStates();
        return node;
    }

    private void enter(Phase phase, String reason) {
        states.tryEmitNext(new SyncState(phase, phase == Phase.CURRENT, false, reason, false, false, false))
                .orThrow();
    }

    /** A node that has given up on its seed nodes installs a snapshot when they return. Its subscriptions follow later. */
    @Test
    void catalogueFromBeforeASnapshotIsNotCurrent() {
        Sinks.Empty<Void> subscriptionsFollow = Sinks.empty();
        Corrosion late = nodeWithStates();
        enter(Phase.UNCONNECTED, "it is alone");
        Mockito.doAnswer(call -> localNode
                        .subscribe(call.getArgument(0), call.getArgument(1))
                        .delaySubscription(subscriptionsFollow.asMono()))
                .when(late)
                .subscribe(Mockito.any(Statement.class), Mockito.any());
        try (CorrosionDiscovery discovery = new CorrosionDiscovery(late, liveStreams, DiscoveryOptions.DEFAULT)) {
            assertThat(discovery.currentCatalog().orElseThrow()).containsKey("orders");

            enter(Phase.JOINING, "it is installing a snapshot");
            cluster.write(ServiceRows.instance(thirdNode, "mail", "mail:1", 25));
            assertThatThrownBy(discovery::probe).hasMessageContaining("installing");
            enter(Phase.CURRENT, "");
            assertThat(discovery.currentCatalog()).isEmpty();
            assertThatThrownBy(discovery::probe).hasMessageContaining("it has not been read yet");
            assertThat(discovery.instances("orders")).hasSize(1);

            subscriptionsFollow.tryEmitEmpty().orThrow();
            assertThat(await().until(discovery::currentCatalog, Optional::isPresent)
                            .orElseThrow())
                    .containsKey("mail");
        }
    }
}
