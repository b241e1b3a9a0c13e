package dev.corrosion.simulation.scenarios;

import dev.corrosion.simulation.simulator.LogsDisabled;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(LogsDisabled.class)
class StormTest {

    @Tag("nightly")
    @Test
    void recoversWithoutLossOrSlowdown(@TempDir Path directory) {
        run(1, directory);
    }

    @Tag("long")
    @Test
    void recoversFromAShortStorm(@TempDir Path directory) {
        run(10, directory);
    }

    private static void run(int divisor, Path directory) {
        System.out.println("storm: "
                + new Storm(Long.getLong("storm.seed", 1), divisor, directory, null)
                        .run()
                        .replace("\n", "\nstorm: "));
    }
}
