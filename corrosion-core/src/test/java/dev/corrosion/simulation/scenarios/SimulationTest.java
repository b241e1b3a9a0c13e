package dev.corrosion.simulation.scenarios;

import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.simulation.simulator.LogsDisabled;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Complete nodes in simulated worlds. Each run prints its seed. A seed that fails can be repeated on any machine with
 * {@code -Dsimulation.seeds=SEED..SEED}, and is then added to {@code simulation/seeds.txt}.
 */
@ExtendWith(LogsDisabled.class)
class SimulationTest {

    /** Seeds that are simulated quickly and together cover all kinds of faults. */
    private static final long[] FEW = {3, 5, 1121};

    private static final int IN_CI = 2;
    private static final int NIGHTLY = 30;

    private final Path directory;

    SimulationTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static LongStream fewSeeds() {
        return Seeds.few("simulation", FEW);
    }

    static LongStream manySeeds() {
        return Seeds.many("simulation", IN_CI, NIGHTLY);
    }

    @ParameterizedTest
    @MethodSource("fewSeeds")
    void convergesDespiteFaults(long seed) {
        run(seed);
    }

    @LongerAtNight
    @ParameterizedTest
    @MethodSource("manySeeds")
    void convergesWithManySeeds(long seed) {
        run(seed);
    }

    private void run(long seed) {
        System.out.println("simulation: " + new Scenario(seed).run(directory, null));
    }
}
