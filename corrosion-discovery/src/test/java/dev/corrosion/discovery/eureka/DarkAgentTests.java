package dev.corrosion.discovery.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.discovery.CatalogClusters;
import dev.corrosion.test.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The machine of an agent drops all packets. A heartbeat of Spring's client then waits for 180 s, and the client backs off: it tries
 * 30, 120, 270, 540 and 870 s after its last success, each time with the agent that is first in its shuffled list.
 */
@Tag("long")
class DarkAgentTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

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

    @Test
    void keepsInstanceWhoseClientWaitsForDarkAgentAgainAndAgain() {
        first.register("orders", "running", Map.of());
        first.register("orders", "killed", Map.of());
        second.register("stock", "other", Map.of("leaseInfo", Map.of("durationInSecs", 36_000)));
        settle();
        killFirst();

        pass(870);
        assertListed("killed", "other", "running");
        assertThat(second.status("PUT", "apps/orders/running")).isEqualTo(200);

        // The client has chosen the dark agent anew, and the one that has its lease restarts.
        agents.set(0, restart(second));
        pass(870);
        assertListed("other", "running");

        pass(124);
        assertListed("other");
    }

    @Test
    void waitsForClientsOfAgentThatHadNoInstance() {
        second.register("orders", "a", Map.of());
        settle();
        assertListed("a");
        settle();
        killFirst();

        pass(270);

        assertListed("a");
    }

    @Test
    void doesNotWaitForNodeThatNoClientHasUsed() {
        second.register("orders", "killed", Map.of());
        settle();
        killFirst();

        pass(92);

        assertListed();
    }

    @Test
    void waitsForTheBackoffAfterAgentHasReturnedAndThenOnlyForTheLease() {
        first.register("orders", "a", Map.of());
        second.register("orders", "b", Map.of());
        settle();
        cluster.isolate(cluster.node(0));
        awaitDown(first, 2);
        agents.subList(1, 3).forEach(agent -> awaitDown(agent, 1));
        pass(130);
        cluster.heal();
        agents.forEach(agent -> awaitDown(agent, 0));
        settle();

        pass(140);
        assertListed("a", "b");
        assertThat(first.status("PUT", "apps/orders/a")).isEqualTo(200);
        assertThat(second.status("PUT", "apps/orders/b")).isEqualTo(200);

        pass(92);
        assertListed();
    }

    @Test
    void waitsForTheBackoffAfterItWasFrozenItself() {
        first.register("orders", "a", Map.of());
        second.register("stock", "other", Map.of("leaseInfo", Map.of("durationInSecs", 3600)));
        settle();

        first.suspend(Duration.ofSeconds(280));
        pass(260);
        assertListed("a", "other");

        pass(170);
        assertListed("other");
    }

    @Test
    void stopsWaitingForAgentThatWasReplacedOrIsGoneForADay() {
        second.register("orders", "a", Map.of());
        settle();
        announce("replaced", second.node.status().name(), "127.0.0.9", System.currentTimeMillis());
        announce("forgotten", "other", "127.0.0.8", 0);
        second.node.write(Statement.of(
                "DELETE FROM checks WHERE check_id = ?", second.node.actorId().toString()));

        pass(92);

        assertListed();
    }

    private void announce(String id, String name, String host, long time) {
        second.node.write(Statement.of(
                "INSERT INTO checks (instance_id, check_id, node_id, kind, definition, updated_at)"
                        + " VALUES ('eureka-api:default', ?, ?, 'agent', json_object('name', ?, 'host', ?, 'port', 1), ?)",
                id,
                id,
                name,
                host,
                time));
    }

    private static TestEurekaNode restart(TestEurekaNode agent) {
        agent.close();
        return new TestEurekaNode(agent.node);
    }

    private void settle() {
        for (int i = 0; i < 2; i++) {
            cluster.awaitMembers(agents.size(), TIMEOUT);
            cluster.awaitConverged(TIMEOUT);
            agents.forEach(agent -> agent.pass(Duration.ZERO));
        }
        cluster.awaitConverged(TIMEOUT);
    }

    private void killFirst() {
        agents.remove(0).close();
        cluster.kill(cluster.node(0));
        agents.forEach(agent -> awaitDown(agent, 1));
    }

    /** Asks the catalogue, which the leases follow. */
    private static void awaitDown(TestEurekaNode agent, int nodes) {
        await().until(() -> agent.absentNodes() == nodes);
    }

    private void pass(int seconds) {
        agents.forEach(agent -> agent.pass(Duration.ofSeconds(seconds)));
    }

    private void assertListed(String... ids) {
        cluster.awaitConverged(TIMEOUT);
        assertThat(agents).allSatisfy(agent -> {
            assertThat(agent.statuses().keySet()).containsExactly(ids);
            assertThat(agent.statuses().values()).allMatch("UP"::equals);
            assertThat(agent.healthy()).containsExactly(ids);
        });
    }
}
