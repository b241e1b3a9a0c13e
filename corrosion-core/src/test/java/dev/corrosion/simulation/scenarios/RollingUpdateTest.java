package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.NewerMessages;
import dev.corrosion.simulation.invariants.CompatibilityInvariant;
import dev.corrosion.simulation.invariants.SameRows;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Upgrade of a cluster of the oldest supported release, node by node, and downgrade, while each node writes. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class RollingUpdateTest {

    private static final int MACHINES = 5;
    private static final Software NEXT = new Software("2.0.0", NewerMessages.FEATURES);

    private static final Settings SETTINGS = new Settings(
            MACHINES,
            2,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ofMinutes(5),
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            Long.MAX_VALUE - 1,
            Long.MAX_VALUE,
            0,
            CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
            0);

    private final World world;
    private int written;

    RollingUpdateTest(@TempDir Path directory) {
        this.world = new World(7, SETTINGS, directory, PlantedBug.NONE, null);
        world.watch(new CompatibilityInvariant(world));
        world.machines.forEach(machine -> machine.software = Software.OLDEST);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void convergesAtEachStepAndShowsSoftwareVersions() {
        world.machines.forEach(Machine::start);
        writeAndAwait();
        for (Machine machine : world.machines) {
            restart(machine, NEXT);
            writeAndAwait();
            awaitSoftwareVersions(machine.number + 1);
        }
        for (Machine machine : world.machines) {
            restart(machine, Software.OLDEST);
            writeAndAwait();
            awaitSoftwareVersions(MACHINES - 1 - machine.number);
        }
        new SameRows(World.KEYS).check(world);
    }

    private void restart(Machine machine, Software software) {
        machine.leave();
        await("has left", () -> machine.running() == null);
        world.run(Duration.ofSeconds(1));
        machine.software = software;
        machine.start();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the test waits for the written rows
    private void writeAndAwait() {
        for (NodeRun process : world.running()) {
            written++;
            process.node().write(List.of(Statement.of("INSERT INTO account (id) VALUES (?)", written)));
        }
        await("all have " + written + " rows", () -> world.running().stream()
                .allMatch(process -> accounts(process) == written));
    }

    private static long accounts(NodeRun process) {
        return process.node().query("SELECT count(*) AS n FROM account").get(0).getLong("n");
    }

    private void awaitSoftwareVersions(int updated) {
        await(updated + " nodes run the next release", () -> world.running().stream()
                .allMatch(process -> process.node().members().size() == MACHINES - 1
                        && process.node().members().stream()
                                        .map(Member::software)
                                        .filter("2.0.0"::equals)
                                        .count()
                                == updated - (process.machine().software.equals(NEXT) ? 1 : 0)));
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(world.runUntil(condition, Duration.ofMinutes(2))).as(what).isTrue();
    }
}
