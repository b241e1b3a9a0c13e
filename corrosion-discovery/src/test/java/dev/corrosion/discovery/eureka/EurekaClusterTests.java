package dev.corrosion.discovery.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.build.Tier;
import dev.corrosion.discovery.CatalogClusters;
import dev.corrosion.test.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Clients that change servers, with real nodes connected by an in-memory network. */
@Tag("long")
class EurekaClusterTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration HEARTBEAT = Duration.ofSeconds(30);

    private final TestCluster cluster = CatalogClusters.start(3);
    private final List<TestEurekaNode> agents = new ArrayList<>(cluster.nodes().stream()
            .map(node -> new TestEurekaNode(node.corrosion()))
            .toList());
    private final TestEurekaNode first = agents.get(0);
    private final TestEurekaNode second = agents.get(1);

    @BeforeEach
    void awaitCatalogs() {
        agents.forEach(TestEurekaNode::awaitCatalog);
    }

    @AfterEach
    void stop() {
        agents.forEach(TestEurekaNode::close);
        cluster.close();
    }

    private void settle() {
        for (int i = 0; i < 2; i++) {
            cluster.awaitMembers(agents.size(), TIMEOUT);
            cluster.awaitConverged(TIMEOUT);
            agents.forEach(agent -> agent.pass(Duration.ZERO));
        }
    }

    /** Lets four intervals pass on all agents, while one of them gets the heartbeats of an instance. */
    private void outliveLease(TestEurekaNode server, String id) {
        for (int i = 0; i < 4; i++) {
            assertThat(server.status("PUT", "apps/orders/" + id)).isEqualTo(200);
            agents.forEach(agent -> agent.pass(HEARTBEAT));
        }
    }

    private void isolateFirst() {
        cluster.isolate(cluster.node(0));
        awaitDown(first, 2);
        agents.subList(1, 3).forEach(agent -> awaitDown(agent, 1));
    }

    private static void awaitDown(TestEurekaNode agent, int nodes) {
        await().until(() -> agent.node
                        .query(Statement.of("SELECT 1 FROM corrosion_members WHERE state = 'DOWN'"))
                        .size()
                == nodes);
    }

    @Test
    void movesInstanceWithItsOverrideToTheAgentThatGetsItsHeartbeats() {
        first.register("orders", "a", Map.of());
        first.status("PUT", "apps/orders/a/status?value=OUT_OF_SERVICE");
        settle();

        outliveLease(second, "a");

        settle();
        assertThat(agents)
                .allSatisfy(agent -> assertThat(agent.statuses()).containsExactly(entry("a", "OUT_OF_SERVICE")));
        assertThat(first.node.query(Statement.of("SELECT 1 FROM services"))).hasSize(1);
        assertThat(agents.get(2).status("DELETE", "apps/orders/a")).isEqualTo(200);
        settle();
        assertThat(agents).allSatisfy(agent -> assertThat(agent.statuses()).isEmpty());
    }

    @Test
    void keepsMovedInstanceWhoseLeaseExpiresAtAgentThatIsCutOff() {
        first.register("orders", "a", Map.of());
        settle();
        isolateFirst();

        outliveLease(second, "a");
        assertThat(first.statuses()).isEmpty();
        cluster.heal();
        cluster.awaitConverged(TIMEOUT);

        assertThat(agents).allSatisfy(agent -> assertThat(agent.healthy()).containsExactly("a"));
    }

    @Test
    void listsInstanceOnceThatHasRegisteredOnBothSidesOfPartition() {
        isolateFirst();
        first.register("orders", "a", Map.of("lastDirtyTimestamp", 2000));
        second.register("orders", "a", Map.of());
        first.pass(Duration.ofSeconds(88));
        cluster.heal();
        cluster.awaitConverged(TIMEOUT);
        assertThat(second.statuses()).containsExactly(entry("a", "UP"));

        settle();
        first.pass(HEARTBEAT);
        settle();

        assertThat(agents).allSatisfy(agent -> assertThat(agent.healthy()).containsExactly("a"));
    }

    @Test
    void keepsInstancesOfDeadAgentForTheirExtendedLease() {
        first.register("orders", "running", Map.of());
        first.register("orders", "dead", Map.of());
        second.register("orders", "other", Map.of("leaseInfo", Map.of("durationInSecs", 3600)));
        settle();
        agents.remove(0).close();
        cluster.kill(cluster.node(0));
        agents.forEach(agent -> awaitDown(agent, 1));

        agents.forEach(agent -> agent.pass(HEARTBEAT));
        assertThat(agents).allSatisfy(agent -> {
            assertThat(agent.healthy()).containsExactly("dead", "other", "running");
            assertThat(agent.statuses().values()).containsExactly("UP", "UP", "UP");
        });
        agents.forEach(agent -> agent.pass(Leases.MAX_EXTENSION));
        outliveLease(second, "running");

        settle();
        assertThat(agents).allSatisfy(agent -> {
            assertThat(agent.healthy()).containsExactly("other", "running");
            assertThat(agent.statuses()).containsOnlyKeys("other", "running");
        });
    }

    @Test
    void keepsLastResortWhileCutOffAndRestoresBothSidesWithoutRegistration() {
        first.register("orders", "minority", Map.of());
        second.register("stock", "majority", Map.of());
        settle();
        isolateFirst();

        for (int i = 0; i < 4 + Leases.MAX_EXTENSION.dividedBy(HEARTBEAT); i++) {
            first.status("PUT", "apps/orders/minority");
            second.status("PUT", "apps/stock/majority");
            agents.forEach(agent -> agent.pass(HEARTBEAT));
        }
        assertThat(first.statuses()).isEqualTo(Map.of("minority", "UP", "majority", "UP"));
        assertThat(second.statuses()).isEqualTo(Map.of("majority", "UP"));
        cluster.heal();
        settle();
        settle();

        assertThat(agents).allSatisfy(agent -> {
            assertThat(agent.statuses()).isEqualTo(Map.of("minority", "UP", "majority", "UP"));
            assertThat(agent.node.query(Statement.of("SELECT 1 FROM services WHERE status = 'UP'")))
                    .hasSize(2);
        });
    }

    @Test
    void agreesWithModelAfterRandomHistory() {
        runHistory(0, 20);
    }

    static IntStream seeds() {
        return Tier.choose(IntStream.of(1), IntStream.rangeClosed(0, 3));
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("seeds")
    void agreesWithModelAfterLongRandomHistories(int seed) {
        runHistory(seed, Tier.choose(80, 150));
    }

    /** Instances and a caller choose any agent for each request. The model is one registry that knows only leases. */
    private void runHistory(int seed, int steps) {
        Random random = new Random(seed);
        Map<String, String> model = new TreeMap<>();
        Map<String, Integer> renewed = new HashMap<>();
        DeltaClient caller = new DeltaClient();
        int seconds = 0;
        for (int step = 1; step <= steps; step++) {
            TestEurekaNode agent = agents.get(random.nextInt(agents.size()));
            String id = "i" + random.nextInt(5);
            int known = model.containsKey(id) ? 200 : 404;
            switch (random.nextInt(7)) {
                case 0, 1, 2 -> {
                    model.put(id, random.nextInt(3) == 0 ? "DOWN" : "UP");
                    agent.register(
                            "orders",
                            id,
                            Map.of(
                                    "status",
                                    model.get(id),
                                    "lastDirtyTimestamp",
                                    step,
                                    "port",
                                    step,
                                    "leaseInfo",
                                    Map.of("renewalIntervalInSecs", 1, "durationInSecs", 9)));
                    renewed.put(id, seconds);
                }
                case 3, 4 -> {
                    assertThat(agent.status("PUT", "apps/orders/" + id)).isEqualTo(known);
                    renewed.put(id, seconds);
                }
                case 5 -> {
                    assertThat(agent.status("DELETE", "apps/orders/" + id)).isEqualTo(known);
                    model.remove(id);
                }
                default -> {
                    // A caller that comes to a new server has missed changes that this one has never seen.
                    int number = agents.indexOf(agent);
                    agent.close();
                    agents.set(number, new TestEurekaNode(cluster.node(number).corrosion()));
                    String owner = cluster.node(number).corrosion().actorId().toString();
                    for (var row : agent.node.query(
                            Statement.of("SELECT instance_id FROM services WHERE node_id = ?", owner))) {
                        renewed.put(String.valueOf(row.get(0)).substring(0, 2), seconds);
                    }
                }
            }
            int now = ++seconds;
            cluster.awaitConverged(TIMEOUT);
            agents.forEach(each -> each.pass(Duration.ofSeconds(1)));
            cluster.awaitConverged(TIMEOUT);
            model.keySet().removeIf(name -> now - renewed.getOrDefault(name, 0) > 9);

            for (TestEurekaNode each : agents) {
                assertThat(each.statuses()).as("seed %d, step %d", seed, step).isEqualTo(model);
                assertThat(each.healthy())
                        .isEqualTo(model.keySet().stream()
                                .filter(name -> "UP".equals(model.get(name)))
                                .toList());
            }
            if (random.nextInt(4) == 0) {
                TestEurekaNode server = agents.get(random.nextInt(agents.size()));
                caller.fetch(server);
                assertThat(caller.view).isEqualTo(DeltaClient.all(server));
            }
        }
        assertThat(caller.deltas).isPositive();
    }

    @Test
    void keepsChangesInDeltaForThreeMinutesUnderNewVersions() {
        DeltaClient caller = new DeltaClient();
        Map<String, ?> lease = Map.of("leaseInfo", Map.of("durationInSecs", 3600));
        first.register("orders", "old", lease);
        first.register("orders", "same", lease);
        caller.fetch(first);
        first.pass(Listing.RETENTION.plusSeconds(1));
        JsonNode quiet = first.get("apps/delta").get("applications");
        assertThat(quiet.get("application")).isEmpty();

        first.register("orders", "new", lease);
        first.status("DELETE", "apps/orders/old");

        JsonNode delta = first.get("apps/delta").get("applications");
        assertThat(delta.findValuesAsString("actionType")).containsExactly("DELETED", "ADDED");
        assertThat(delta.get("apps__hashcode")).isEqualTo(quiet.get("apps__hashcode"));
        assertThat(delta.get("versions__delta")).isNotEqualTo(quiet.get("versions__delta"));
        caller.fetch(first);
        assertThat(caller.view.keySet()).isEqualTo(Set.of("new", "same"));
    }

    /** Follows a registry as Java's client does: by deltas, and by the whole list if the hash codes differ. */
    private static final class DeltaClient {

        Map<String, String> view = new TreeMap<>();
        int deltas;

        void fetch(TestEurekaNode server) {
            JsonNode delta = server.get("apps/delta").get("applications");
            apply(delta, view);
            Map<String, Long> counts = view.values().stream()
                    .collect(Collectors.groupingBy(
                            value -> value.replaceFirst(" .*", ""), TreeMap::new, Collectors.counting()));
            String hash = counts.entrySet().stream()
                    .map(count -> count.getKey() + "_" + count.getValue() + "_")
                    .collect(Collectors.joining());
            if (hash.equals(delta.get("apps__hashcode").asString())) {
                deltas++;
            } else {
                view = all(server);
            }
        }

        static Map<String, String> all(TestEurekaNode server) {
            Map<String, String> all = new TreeMap<>();
            apply(server.get("apps").get("applications"), all);
            return all;
        }

        private static void apply(JsonNode applications, Map<String, String> view) {
            applications.get("application").forEach(application -> application
                    .get("instance")
                    .forEach(instance -> view.compute(
                            instance.get("instanceId").asString(),
                            (id, before) ->
                                    instance.get("actionType").asString().equals("DELETED")
                                            ? null
                                            : instance.get("status").asString() + " " + instance.get("port"))));
        }
    }
}
