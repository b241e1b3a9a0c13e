package dev.corrosion.simulation.scenarios;

import dev.corrosion.WriteRule;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Only the writers of a guarded table may deliver its changes, and most nodes of a large cluster are not their neighbours. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class CrowdWriteRuleTest {

    @Test
    void deliversGuardedRowsBeyondTheNeighboursOfTheirWriters(@TempDir Path directory) {
        try (Crowd crowd = new Crowd(directory, 2, 1)) {
            crowd.form();
            Machine author = crowd.running().get(0);
            crowd.world.writeRules = List.of(new WriteRule(
                    List.of("note"), crowd.running().stream().map(Crowd::id).collect(Collectors.toSet()), Set.of()));
            grow(crowd, 24);
            crowd.world.run(Duration.ofSeconds(5));

            crowd.insert(author);
            crowd.awaitNotes(Duration.ofSeconds(2));

            author.leave();
            crowd.world.run(Duration.ofSeconds(2));
            grow(crowd, 3);
            crowd.awaitNotes(Duration.ofSeconds(2));
        }
    }

    private static void grow(Crowd crowd, int nodes) {
        for (int i = 0; i < nodes; i++) {
            crowd.add().start();
        }
        crowd.awaitWhole(Duration.ofMinutes(1));
    }
}
