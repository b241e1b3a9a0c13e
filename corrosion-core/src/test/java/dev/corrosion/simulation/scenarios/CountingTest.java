package dev.corrosion.simulation.scenarios;

import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.simulation.simulator.LogsDisabled;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The worlds of {@link SimulationTest} with applications that count, so that E9 and E10 are checked too. */
@ExtendWith(LogsDisabled.class)
class CountingTest {

    private final Path directory;

    CountingTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static LongStream fewSeeds() {
        return Seeds.few("counting", 8);
    }

    static LongStream manySeeds() {
        return Seeds.many("counting", 2, 30);
    }

    @Tag("medium")
    @ParameterizedTest
    @MethodSource("fewSeeds")
    void addsUpDespiteFaults(long seed) {
        run(seed);
    }

    @LongerAtNight
    @ParameterizedTest
    @MethodSource("manySeeds")
    void addsUpWithManySeeds(long seed) {
        run(seed);
    }

    private void run(long seed) {
        Consumer<String> trace = Boolean.getBoolean("simulation.trace") ? System.out::println : null;
        System.out.println("counting: " + Scenario.counting(seed).run(directory, trace));
    }
}
