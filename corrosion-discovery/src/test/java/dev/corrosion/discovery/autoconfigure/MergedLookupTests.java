package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.discovery.FakeCluster;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.registration.TrafficRuleWriter;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.core.publisher.Flux;

/** A caller that also has the clients of another registry. In each test, port 1 is only there, and port 2 is in both. */
@NullUnmarked
class MergedLookupTests {

    private static final String MARKER = "corrosion-process";
    private static final AtomicInteger NODES = new AtomicInteger(1);

    private static TestApplications applications;
    private static FakeCluster cluster;
    private static ConfigurableApplicationContext context;
    private static ListedInstances other;

    private Corrosion node;
    private String service;

    @BeforeAll
    static void start() throws SQLException {
        applications = new TestApplications();
        cluster = applications.cluster;
        context = run("spring.cloud.discovery.client.simple.instances.fixed[0].uri=http://127.0.0.1:9");
        other = context.getBean(ListedInstances.class);
    }

    private static ConfigurableApplicationContext run(String property) {
        return applications.run(
                WebApplicationType.NONE,
                ListedInstances.Clients.class,
                "corrosion.discovery.register=false",
                "spring.cloud.loadbalancer.cache.ttl=1h",
                property);
    }

    @AfterAll
    static void close() throws SQLException {
        applications.close();
    }

    @BeforeEach
    void register() {
        join(); // so that most nodes stay
        node = join();
        service = "Stock" + NODES.get();
        other.available = CompletableFuture.completedFuture(true);
        other.instances.clear();
        other.add(service, "localhost", 1, Map.of());
        other.add(service, "localhost", 2, Map.of(MARKER, service, "hint", "fast"));
        add(node, 2);
        set(2, "metadata = json_object('" + MARKER + "', service)");
    }

    private static Corrosion join() {
        return cluster.join(NODES.incrementAndGet(), TestApplications.START);
    }

    private void add(Corrosion owner, int port) {
        cluster.write(ServiceRows.instance(owner, service, service + ":" + port, port));
        set(port, "host = '127.0.0.1'");
    }

    private void set(int port, String assignments) {
        cluster.write(ServiceRows.set(service + ":" + port, assignments));
    }

    private List<ServiceInstance> found() {
        return context.getBean(DiscoveryClient.class).getInstances(service);
    }

    private List<ServiceInstance> supplied() {
        return context.getBean(LoadBalancerClientFactory.class)
                .getInstance(service, ServiceInstanceListSupplier.class)
                .get()
                .blockFirst();
    }

    private void assertPorts(Integer... ports) {
        var reactive = context.getBean(ReactiveDiscoveryClient.class).getInstances(service);
        assertThat(List.of(found(), reactive.collectList().block(), supplied()))
                .allSatisfy(list ->
                        assertThat(list).extracting(ServiceInstance::getPort).containsExactlyInAnyOrder(ports));
    }

    @Test
    void findsEachInstanceOfBothRegistriesOnce() {
        add(node, 3);
        add(node, 4);
        set(4, "host = '::1'");
        other.add(service, "0:0:0:0:0:0:0:1", 4, Map.of());

        assertPorts(1, 2, 3, 4);
    }

    @Test
    void keepsNameAndMetadataOfTheOtherRegistry() {
        add(node, 3);

        assertThat(found())
                .hasSize(3)
                .extracting(ServiceInstance::getServiceId)
                .containsOnly(service.toUpperCase(Locale.ROOT));
        assertThat(found()).anySatisfy(one -> assertThat(one.getMetadata()).containsKeys("hint", "secure"));
    }

    @Test
    void metadataOfMergedInstancesCanBeChanged() {
        add(node, 3);
        var reactive = context.getBean(ReactiveDiscoveryClient.class).getInstances(service);

        for (List<ServiceInstance> list :
                List.of(found(), reactive.collectList().block())) {
            list.removeIf(one -> one.getPort() == 1); // the other registry's own object
            assertThat(list).hasSize(2).allSatisfy(one -> assertThat(
                            one.getMetadata().put("seen", "yes"))
                    .isNull());
        }
    }

    @Test
    void listsEachServiceOnce() {
        assertThat(context.getBean(DiscoveryClient.class).getServices())
                .filteredOn(service::equalsIgnoreCase)
                .hasSize(1);
        assertThat(context.getBean(ReactiveDiscoveryClient.class)
                        .getServices()
                        .filter(service::equalsIgnoreCase)
                        .toIterable())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status = 'OUT_OF_SERVICE'", "status = 'DOWN', status_detail = 'unhealthy: db DOWN'"})
    void statusInTheCatalogueCountsAtOnce(String status) {
        assertPorts(1, 2);
        set(2, status);
        assertPorts(1);
        set(2, "status = 'UP'");
        assertPorts(1, 2);
    }

    @Test
    void lastInstanceStaysOutOfService() {
        other.instances.remove(0);
        set(2, "status = 'OUT_OF_SERVICE'");

        assertPorts();
    }

    @Test
    void stoppedInstanceIsLeftOutUntilItReturnsWithoutCorrosion() {
        assertPorts(1, 2);
        cluster.write(Statement.of("DELETE FROM services WHERE service = ?", service));
        assertPorts(1);

        other.instances.remove(1);
        other.add(service, "localhost", 2, Map.of());
        assertThat(found()).hasSize(2);
    }

    @Test
    void killedInstanceIsLeftOutUntilItReturnsWithoutCorrosion() {
        add(join(), 3);
        cluster.state(node, Member.State.SUSPECT);
        assertPorts(1, 2, 3);
        cluster.state(node, Member.State.DOWN);
        assertPorts(1, 3);

        other.instances.remove(1);
        other.add(service, "127.0.0.1", 2, Map.of());
        assertThat(found()).hasSize(3);
    }

    @Test
    void doubtAboutAllNodesDoesNotSendAllCallsToTheOtherInstances() {
        add(node, 3);
        cluster.state(node, Member.State.SUSPECT);

        assertPorts(1, 2, 3);
    }

    @Test
    void trafficRulesCountTheInstancesOfBothRegistries() {
        cluster.write(Statement.of(
                "INSERT INTO traffic_rules (service, instance, share) VALUES (?, ?, 10)", service, service + ":2"));
        applyRules("1=9", "2=1");

        cluster.write(Statement.of("UPDATE traffic_rules SET share = 0"));
        applyRules("1=1");
    }

    /** The fake cluster reports no updates of tables, so a writer reads the rules at its start. */
    private void applyRules(String... weights) {
        var writer = new TrafficRuleWriter(node);
        try (writer) {
            await().untilAsserted(() -> assertThat(supplied())
                    .extracting(one -> one.getPort() + "=" + one.getMetadata().getOrDefault("weight", "1"))
                    .containsExactlyInAnyOrder(weights));
        }
    }

    @Test
    void lostNodesDoNotEmptyAServiceOfTheOtherRegistry() {
        other.instances.remove(0);
        cluster.state(node, Member.State.DOWN);

        assertPorts(2);
    }

    @Test
    void lastAnswerStandsInForARegistryThatFails() {
        assertPorts(1, 2);
        List<String> services = context.getBean(DiscoveryClient.class).getServices();
        other.available = CompletableFuture.failedFuture(new IllegalStateException("refused"));
        add(node, 3);

        assertPorts(1, 2, 3);
        assertThat(context.getBean(DiscoveryClient.class).getServices()).isEqualTo(services);
    }

    @Test
    @Tag("medium")
    void registryThatHangsIsAskedOnceAndItsLateAnswerCounts() {
        other.available = new CompletableFuture<Boolean>().orTimeout(20, TimeUnit.SECONDS);
        other.lookups.set(0);
        assertPorts(2);
        assertPorts(2);
        assertThat(other.lookups).hasValueLessThanOrEqualTo(2); // the blocking and the reactive client

        other.available.complete(true);
        await().until(() -> supplied().size() == 2);
    }

    @Test
    void callsAreSharedWithoutAskingTheOtherRegistryForEach() {
        add(node, 3);
        other.lookups.set(0);
        LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);

        assertThat(IntStream.range(0, 30).map(call -> balancer.choose(service).getPort()))
                .containsOnly(1, 2, 3);
        assertThat(other.lookups).hasValueLessThan(5);
    }

    /** As the discovery locator of a gateway does. */
    @ParameterizedTest
    @Tag("medium")
    @ValueSource(booleans = {true, false})
    void eachListedServiceCanBeLookedUpWhileTheOtherRegistryIsDown(boolean hasAnswered) {
        try (var gateway = run("spring.application.name=gateway")) {
            ListedInstances consul = gateway.getBean(ListedInstances.class);
            consul.add("consul", "localhost", 8300, Map.of());
            ReactiveDiscoveryClient client = gateway.getBean(ReactiveDiscoveryClient.class);
            Flux<Integer> ports =
                    client.getServices().flatMap(client::getInstances).map(ServiceInstance::getPort);
            if (hasAnswered) {
                assertThat(ports.toIterable()).contains(8300);
            }

            consul.available = CompletableFuture.failedFuture(new IllegalStateException("refused"));
            add(node, 77);

            assertThat(ports.toIterable())
                    .contains(77)
                    .filteredOn(port -> port == 8300)
                    .hasSize(hasAnswered ? 1 : 0);
        }
    }

    @Test
    void killedProcessIsLeftOutOnceItsSuccessorHasItsPort() {
        other.add(service, "localhost", 2, Map.of(MARKER, "killed"));
        set(2, "metadata = json_set(metadata, '$.corrosion-other-host', 'localhost')");
        assertPorts(1, 2);

        other.instances.remove(1);
        set(2, "status = 'OUT_OF_SERVICE'");
        assertPorts(1);
    }

    @Test
    void heartbeatsGoOnAfterAnErrorOfAListener() {
        AtomicInteger heartbeats = new AtomicInteger();
        context.addApplicationListener(event -> {
            if (event instanceof HeartbeatEvent && heartbeats.incrementAndGet() == 1) {
                throw new ExceptionInInitializerError("simulated");
            }
        });
        add(node, 3);
        await().until(() -> heartbeats.get() > 0);
        add(node, 4);

        await().until(() -> heartbeats.get() > 1);
    }

    @Test
    void staticInstancesAreOnlyAFallback() {
        service = "fixed";
        assertThat(found()).extracting(ServiceInstance::getPort).containsExactly(9);
        add(node, 3);
        assertThat(found()).extracting(ServiceInstance::getPort).containsExactly(3);
    }

    @ParameterizedTest
    @Tag("medium")
    @CsvSource({"-1, 2", "1, 1"})
    void differentOrderSelectsOneRegistry(int order, int port) {
        try (var ordered = run("corrosion.discovery.order=" + order)) {
            ordered.getBean(ListedInstances.class).add(service, "localhost", 1, Map.of());

            assertThat(ordered.getBean(DiscoveryClient.class).getInstances(service))
                    .extracting(ServiceInstance::getPort)
                    .containsExactly(port);
        }
    }
}
