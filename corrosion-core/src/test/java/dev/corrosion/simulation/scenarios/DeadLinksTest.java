package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The links of a node lose all packets while the node is healthy and reachable, as behind a NAT that forgets its flows. */
@ExtendWith(LogsDisabled.class)
class DeadLinksTest {

    /** Links older and younger than the connect timeout are replaced by different rules. */
    private static final List<Integer> SECONDS_BETWEEN_LOSSES = List.of(8, 0, 0, 8, 1);

    private final Path directory;

    DeadLinksTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void twoNodesStayAliveAndWritesArrive() {
        try (Crowd crowd = new Crowd(directory, 2, 1)) {
            crowd.form();
            long before = crowd.load().handshakes();

            loseFlowsRepeatedly(crowd, crowd.running().get(0), Duration.ofSeconds(3));

            assertThat(crowd.memberEvents("down")).isZero();
            assertThat(crowd.load().handshakes() - before).isLessThanOrEqualTo(2L * SECONDS_BETWEEN_LOSSES.size());
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"2, 1", "3, 0", "5, 2", "20, 3"})
    void nodeThatLosesAllOfItsLinksIsNeverDown(int size, int behindNat) {
        try (Crowd crowd = new Crowd(directory, size, 1)) {
            crowd.form();

            loseFlowsRepeatedly(crowd, crowd.running().get(behindNat), Duration.ofSeconds(5));

            assertThat(crowd.memberEvents("down")).isZero();
        }
    }

    @Test
    void partitionCausesNoHandshakeWhileTheLinksAreOpen() {
        try (Crowd crowd = new Crowd(directory, 3, 1)) {
            crowd.form();
            crowd.world.run(Duration.ofSeconds(5));

            crowd.divide(crowd.draw(1));

            assertThat(crowd.loadDuring(Duration.ofSeconds(5)).handshakes()).isZero();
            assertThat(crowd.memberEvents("down")).isEqualTo(4);
        }
    }

    private static void loseFlowsRepeatedly(Crowd crowd, Machine behindNat, Duration patience) {
        for (int seconds : SECONDS_BETWEEN_LOSSES) {
            crowd.world.run(Duration.ofSeconds(seconds));
            behindNat.process().transport().loseFlows();
            crowd.insert(behindNat);
            crowd.insert(crowd.runningExcept(List.of(behindNat)).get(0));
            crowd.awaitNotes(patience);
        }
        crowd.world.run(Duration.ofSeconds(15));
        crowd.awaitWhole(Duration.ZERO);
    }
}
