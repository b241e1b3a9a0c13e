package dev.corrosion.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.query.Seeds;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No ordinary operation loses data. {@code -Dsimulation.seeds=FROM..TO} selects the seeds, each of which is a test of its
 * own; {@code -Dsimulation.trace=true} prints all events.
 */
@ExtendWith(LogsDisabled.class)
class OperatorTest {

    private final Path directory;

    OperatorTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static LongStream fewSeeds() {
        return Seeds.few("simulation", 2);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    void losesNothing(long seed) {
        FleetScenario.Report report = OperatorScenario.run(
                seed, directory, PlantedBug.NONE, Boolean.getBoolean("simulation.trace") ? System.out::println : null);
        System.out.println("operator: " + report.summary());
        report.findings()
                .forEach((check, what) ->
                        System.out.println("operator: seed " + seed + " violates " + check + " " + what));
        assertThat(report.findings()).as("seed %d", seed).isEmpty();
    }
}
