package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The copy of a new node takes longer than versions are usually held back, and its peer goes on writing. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
@SuppressWarnings("FutureReturnValueIgnored") // the test waits for the written rows
class SlowJoinTest {

    private static final int ROWS = 60;
    private static final long BYTES_PER_SECOND = 1 << 20;
    private static final Duration NEVER = Duration.ofHours(1);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void showsProgressAndAppliesEverythingInOrder(boolean snapshot, @TempDir Path directory) {
        Settings settings = new Settings(
                2,
                1,
                Duration.ZERO,
                Duration.ZERO,
                NEVER,
                Duration.ofSeconds(1),
                NEVER,
                Long.MAX_VALUE - 1,
                snapshot ? 1 : Long.MAX_VALUE,
                0,
                BYTES_PER_SECOND,
                0);
        World world = new World(1, settings, directory, PlantedBug.NONE, null);
        try {
            Machine full = world.machines.get(0);
            Machine joining = world.machines.get(1);
            full.start();
            int rows = 0;
            while (rows < ROWS) {
                insert(full, rows++, (int) BYTES_PER_SECOND / 7);
            }
            world.run(Duration.ofSeconds(40));

            joining.start();
            Set<String> progress = new TreeSet<>();
            for (int second = 0; second < 30; second++) {
                insert(full, rows++, 1);
                world.run(Duration.ofSeconds(1));
                NodeStatus status = joining.process().node().status();
                assertThat(status.warnings())
                        .isEqualTo(status.unavailable().stream().toList());
                assertThat(status.unavailable().isPresent() || second > 17).isTrue();
                status.unavailable().ifPresent(progress::add);
            }

            assertThat(progress)
                    .filteredOn(text -> text.contains(snapshot ? "% of a snapshot" : "are left"))
                    .hasSizeGreaterThan(10);
            assertThat(joining.process().node().query("SELECT id FROM account")).hasSize(rows);
            assertThat(joining.process().node().status().counters())
                    .containsEntry("corrosion.versions.out.of.order", 0L);
        } finally {
            world.close();
        }
    }

    private static void insert(Machine machine, int id, int bytes) {
        byte[] note = new byte[bytes];
        new Random(id).nextBytes(note);
        machine.process()
                .node()
                .write(List.of(Statement.of("INSERT INTO account (id, owner, note) VALUES (?, 'x', ?)", id, note)));
    }
}
