package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.Seeds;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.registration.AbsentNodeReaper;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.discovery.registration.Registrations;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Runs histories of applications on three real agents. After each step every agent lists exactly the live applications. During a
 * step, no agent loses or doubles an application whose row the step does not delete on purpose.
 */
@NullUnmarked
class RegistrationOracleTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private record Agent(TestNode node, AgentRelay relay, CorrosionDiscovery discovery) {}

    private record Application(String id, int port, Corrosion corrosion, CorrosionServiceRegistry registry) {}

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<Agent> agents = new ArrayList<>();
    private final List<Application> live = new ArrayList<>();
    private final Set<Integer> steadyPorts = ConcurrentHashMap.newKeySet();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private volatile TestNode suspended;
    private TestCluster cluster;
    private int lastPort;
    private int lastMark;

    private <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    @BeforeEach
    void startAgents() throws IOException {
        cluster = closing(CatalogClusters.start(3));
        for (TestNode node : cluster.nodes()) {
            Corrosion corrosion = node.corrosion();
            HttpApi api = closing(
                    new HttpApi(corrosion, new HttpApiOptions(List.of(), true, HttpApiLimits.DEFAULT), List.of()));
            HttpServer server = closing(HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0)));
            // With all standings, since a busy machine may make members suspect.
            CorrosionDiscovery discovery = closing(new CorrosionDiscovery(
                    corrosion, new LiveStreams(), new DiscoveryOptions("default", true, Set.of(), Map.of())));
            discovery.addImmediateListener(event -> observe(node, discovery.instances("orders")));
            agents.add(new Agent(node, closing(new AgentRelay(server.address().getPort())), discovery));
        }
    }

    private void observe(TestNode node, List<ServiceInstance> instances) {
        for (int port : steadyPorts) {
            long times = instances.stream().filter(one -> one.getPort() == port).count();
            if (times != 1 && !node.equals(suspended)) {
                violations.add(node.name() + " had port " + port + " " + times + " times");
            }
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void keepsApplicationThatLeftSuspendedAgent() throws IOException {
        start("one", agents.get(0), true);
        verify();
        suspend(agents.get(0));
        verify();
    }

    @Test
    void listsAllProcessesWithOneId() {
        Application old = start("one", agents.get(0), true);
        verify();
        assertThat(agents.get(1).node.query("SELECT 1 FROM services WHERE instance_id = 'one'"))
                .hasSize(1);
        start("one", agents.get(0), true);
        start("one", agents.get(1), true);
        start("one", agents.get(2), false);
        verify();
        stop(old, true);
        verify();
        startOnBothSidesOfPartition("two");
        verify();
    }

    @Test
    void yieldsItsKeyToEarlierReleaseThatOverwritesIt() {
        start("one", agents.get(0), true);
        agents.get(0).node.write("UPDATE services SET port = 99, registered_at = 1");
        await().untilAsserted(() -> assertThat(listed(agents.get(1).discovery)).containsExactly("one 99", "one 1"));
    }

    static LongStream seeds() {
        return Seeds.upTo("discovery", 2, 6);
    }

    @Tag("long")
    @Tag("nightly")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void listsLiveApplicationsOnly(long seed) throws IOException {
        Random random = new Random(seed);
        for (int step = 0; step < 24; step++) {
            Agent agent = agents.get(random.nextInt(agents.size()));
            String id = "id" + random.nextInt(3);
            switch (live.isEmpty() ? 0 : random.nextInt(10)) {
                case 0, 1 -> start(id, agent, random.nextInt(4) > 0);
                case 2, 3 -> stop(live.get(random.nextInt(live.size())), random.nextBoolean());
                case 4 -> {
                    Application old = live.get(random.nextInt(live.size()));
                    start(old.id, agent, true);
                    stop(old, random.nextBoolean());
                }
                case 5 -> suspend(agent);
                case 6 -> startOnBothSidesOfPartition("step" + step);
                case 7 -> reap(agent);
                case 8 -> agent.node.write("UPDATE services SET status = 'DOWN'");
                default -> {
                    steadyPorts.clear();
                    agent.node.write("DELETE FROM services WHERE service = 'orders'");
                }
            }
            verify();
        }
    }

    private Application start(String id, Agent agent, boolean asClient) {
        Corrosion corrosion = asClient ? connect(agent) : agent.node.corrosion();
        CorrosionServiceRegistry registry = Registrations.registry(corrosion);
        resources.push(registry::close);
        Application application = new Application(id, ++lastPort, corrosion, registry);
        registry.register(registry.registration("orders")
                .instanceId(id)
                .port(application.port)
                .build());
        live.add(application);
        return application;
    }

    /** Clients choose among their agents, so this tries until one has chosen the wanted one. */
    private CorrosionClient connect(Agent wanted) {
        Agent spare = agents.get((agents.indexOf(wanted) + 1) % agents.size());
        ClientOptions options = ClientOptions.of(List.of(wanted.relay.address(), spare.relay.address()));
        return await().until(() -> closing(CorrosionClient.connect(options)), client -> uses(client, wanted));
    }

    private static boolean uses(Corrosion corrosion, Agent agent) {
        return corrosion.actorId().equals(agent.node.corrosion().actorId());
    }

    private void stop(Application application, boolean killed) {
        live.remove(application);
        steadyPorts.remove(application.port);
        if (killed && application.corrosion instanceof CorrosionClient client) {
            client.close();
        }
        application.registry.close();
    }

    private void startOnBothSidesOfPartition(String id) {
        cluster.isolate(agents.get(0).node);
        start(id, agents.get(0), true);
        start(id, agents.get(1), true);
        cluster.heal();
    }

    /** The clients fail over, and the agent deletes their rows before it hears of that: the worst order. */
    private void suspend(Agent agent) throws IOException {
        Statement clients = Statement.of(
                "SELECT 1 FROM services WHERE source = 'client' AND node_id = ?",
                agent.node.corrosion().actorId().toString());
        suspended = agent.node;
        cluster.isolate(agent.node);
        agent.relay.suspend();
        await().until(() -> agents.stream()
                .allMatch(other -> other.equals(agent)
                        || other.node.corrosion().query(clients).isEmpty()));
        agent.relay.resume();
        await().until(() -> agent.node.corrosion().query(clients).isEmpty());
        cluster.heal();
    }

    private void reap(Agent agent) {
        live.stream().filter(one -> uses(one.corrosion, agent)).forEach(one -> steadyPorts.remove(one.port));
        cluster.isolate(agent.node);
        for (Agent other : agents) {
            if (!other.equals(agent)) {
                cluster.awaitMembers(other.node, 2, PATIENCE);
                try (AbsentNodeReaper reaper =
                        new AbsentNodeReaper(other.node.corrosion(), Duration.ZERO, Clock.systemUTC())) {
                    reaper.check();
                }
            }
        }
        cluster.heal();
    }

    private void verify() {
        List<String> expected =
                live.stream().map(one -> one.id + " " + one.port).toList();
        await().untilAsserted(() -> {
            cluster.awaitConverged(PATIENCE);
            for (Agent agent : agents) {
                assertThat(agent.node.query("SELECT 1 FROM healthy_instances")).hasSameSizeAs(expected);
                assertThat(listed(agent.discovery)).containsExactlyInAnyOrderElementsOf(expected);
            }
        });
        assertThat(violations).isEmpty();
        // A mark that follows all changes of this step, so that none of them is observed as part of the next one.
        for (Agent agent : agents) {
            int mark = ++lastMark;
            agent.node.write(
                    "REPLACE INTO services (instance_id, service, host, port) VALUES (?1, ?1, '127.0.0.1', ?2)",
                    agent.node.name(),
                    mark);
            await().until(() ->
                    agent.discovery.instances(agent.node.name()).stream().anyMatch(one -> one.getPort() == mark));
        }
        suspended = null;
        live.forEach(one -> steadyPorts.add(one.port));
    }

    private static List<String> listed(CorrosionDiscovery discovery) {
        return discovery.instances("orders").stream()
                .map(one -> one.getInstanceId() + " " + one.getPort())
                .toList();
    }
}
