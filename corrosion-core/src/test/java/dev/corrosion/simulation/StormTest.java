package dev.corrosion.simulation;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@ExtendWith(LogsDisabled.class)
class StormTest {

    private static final long SEED = Long.getLong("storm.seed", 1);

    @Test
    void recoversWithoutLossOrSlowdown(@TempDir Path directory) {
        System.out.println("storm: " + new Storm(SEED, 1, directory, null).run().replace("\n", "\nstorm: "));
    }
}
