package dev.corrosion.discovery.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.discovery.SwitchedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent with a bridge, whose lookups follow another member. */
class PeerRowsTests {

    private final SwitchedNode node;
    private final TestEurekaNode eureka;
    private final TestEurekaNode agent;

    PeerRowsTests(@TempDir Path directory) {
        node = new SwitchedNode(
                Corrosion.open(TestEurekaNode.options(directory.resolve("own")).build()));
        eureka = new TestEurekaNode(directory.resolve("eureka"));
        agent = new TestEurekaNode(node.corrosion, true, false, List.of(eureka.url()));
    }

    @AfterEach
    void close() {
        agent.close();
        eureka.close();
    }

    private void passTwoMinutes() {
        for (long passed = 0; passed < 120; passed += Leases.MAX_STEP.toSeconds()) {
            agent.suspend(Leases.MAX_STEP);
            agent.runTasks();
        }
    }

    @Test
    void ownLeaseExpires() {
        agent.register("orders", "mine", Map.of());
        agent.pass(Duration.ZERO);
        node.show(node.corrosion);

        passTwoMinutes();

        assertThat(agent.healthy()).isEmpty();
    }

    @Test
    void unwritableNodeLeavesTheCopiesOfOtherBridges() {
        eureka.register("orders", "newer", Map.of("metadata", Map.of(Bridge.COPY, "true")));
        node.show(node.corrosion);
        node.enter(SyncState.Phase.UNWRITABLE);

        passTwoMinutes();

        assertThat(eureka.statuses()).containsOnlyKeys("newer");
    }

    @Test
    void rowsOfTheMemberReachEurekaButNotTheDatabase(@TempDir Path directory) {
        try (TestEurekaNode source = new TestEurekaNode(directory)) {
            source.register("orders", "theirs", Map.of());
            node.show(source.node);

            passTwoMinutes();
            passTwoMinutes();

            assertThat(eureka.statuses()).containsOnlyKeys("theirs");
            assertThat(node.corrosion.query(Statement.of("SELECT 1 FROM services UNION ALL SELECT 1 FROM checks")))
                    .isEmpty();
        }
    }
}
