package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.simulator.Bottleneck;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The probes, rumors and handshakes that a congestion has caused do not keep it up after its cause has ended. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class CrowdCongestionTest {

    private static final Duration WINDOW = Duration.ofSeconds(30);

    @ParameterizedTest
    @ValueSource(ints = {100, 4000})
    void twelveNodesRecover(int bufferMillis, @TempDir Path directory) {
        check(new Crowd(directory, 12, 1), bufferMillis, 4);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {100, 4000})
    void manyNodesRecover(int bufferMillis, @TempDir Path directory) {
        check(new Crowd(directory, 48, 1), bufferMillis, 10);
    }

    /** @param headroom the capacity of the network, as a multiple of the traffic of the idle cluster */
    private static void check(Crowd crowd, int bufferMillis, int headroom) {
        try (crowd) {
            crowd.form();
            crowd.world.run(WINDOW);
            Bottleneck network = crowd.throttle(Duration.ofMillis(bufferMillis));
            double idle = bytesPerSecond(crowd, network);

            network.setRate(idle / 3);
            crowd.world.run(WINDOW);
            assertThat(crowd.memberEvents("suspected")).isPositive();
            network.setRate(idle * headroom);
            crowd.world.run(Duration.ofMinutes(2));

            assertThat(bytesPerSecond(crowd, network) / idle)
                    .as("traffic, as a multiple of the idle one")
                    .isBetween(0.8, 1.5);
            crowd.awaitWhole(Duration.ZERO);
        }
    }

    private static double bytesPerSecond(Crowd crowd, Bottleneck network) {
        long before = network.offered();
        crowd.world.run(WINDOW);
        return (double) (network.offered() - before) / WINDOW.toSeconds();
    }
}
