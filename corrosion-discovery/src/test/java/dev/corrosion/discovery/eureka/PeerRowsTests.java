package dev.corrosion.discovery.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.SwitchedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerRowsTests {

    @Test
    void rowsOfAnotherMemberAreListedButCauseNoWrite(@TempDir Path directory) {
        SwitchedNode node = new SwitchedNode(
                Corrosion.open(TestEurekaNode.options(directory.resolve("own")).build()));
        try (TestEurekaNode eureka = new TestEurekaNode(directory.resolve("eureka"));
                TestEurekaNode source = new TestEurekaNode(directory.resolve("source"));
                TestEurekaNode agent = new TestEurekaNode(node.corrosion, true, false, List.of(eureka.url()))) {
            agent.register("orders", "mine", Map.of());
            agent.pass(Duration.ZERO);
            source.register("orders", "theirs", Map.of());
            node.show(source.node, false);

            for (int i = 0; i < 60; i++) {
                agent.suspend(Leases.MAX_STEP);
                agent.runTasks();
            }

            assertThat(agent.get("apps").toString()).contains("theirs");
            assertThat(agent.healthy()).containsExactly("mine");
            assertThat(eureka.statuses()).containsOnlyKeys("mine");
        }
    }
}
