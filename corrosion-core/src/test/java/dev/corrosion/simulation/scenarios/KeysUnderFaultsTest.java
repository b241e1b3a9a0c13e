package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.Seeds;
import dev.corrosion.feature.Software;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.invariants.Agreement;
import dev.corrosion.simulation.invariants.CompatibilityInvariant;
import dev.corrosion.simulation.invariants.UniqueKeys;
import dev.corrosion.simulation.simulator.Fault;
import dev.corrosion.simulation.simulator.Faults;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.Operator;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes insert rows without ids from their first moment, and delete them, under all faults. See {@link UniqueKeys}. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class KeysUnderFaultsTest {

    private static final Duration ACTIVE = Duration.ofSeconds(30);

    static LongStream seeds() {
        return Seeds.upTo("simulation", 3, 60);
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("seeds")
    void keysAreUniqueAndGrow(long seed, @TempDir Path directory) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Set<Fault> mix = seed % 2 == 0 ? EnumSet.allOf(Fault.class) : Fault.mix(random);
        mix.add(Fault.CLOCK_SKEW); // right clocks would hide most faults of the generator
        World world = new World(seed, settings(random), directory, PlantedBug.NONE, null);
        try {
            run(world, seed, random, mix);
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed + " with " + mix + ": " + e.getMessage(), e);
        } finally {
            world.close();
        }
    }

    private static Settings settings(Random random) {
        return new Settings(
                1 + random.nextInt(5),
                1 + random.nextInt(3),
                ACTIVE,
                Duration.ZERO,
                Duration.ofSeconds(10 + random.nextInt(50)),
                Duration.ofSeconds(2),
                Duration.ofSeconds(10),
                random.nextBoolean() ? 20 : Long.MAX_VALUE - 1,
                SimulatedNode.SNAPSHOT_BYTES,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
    }

    private static void run(World world, long seed, Random random, Set<Fault> mix) {
        boolean isMixed = seed % 4 == 3;
        world.synchronous = null;
        world.watch(new CompatibilityInvariant(world));
        if (isMixed) {
            world.machines.get(0).software = Software.OLDEST;
        }
        if (world.machines.size() == 1) {
            world.machines.get(0).seeds = List.of();
        }
        UniqueKeys keys = new UniqueKeys(world, !isMixed);
        Faults faults = new Faults(world, mix);
        faults.start();
        world.machines.forEach(Machine::start);
        while (world.time.now() < ACTIVE.toNanos()) {
            step(world.machines.get(random.nextInt(world.machines.size())), keys, random);
            world.run(Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(400)));
        }
        faults.heal();
        new Operator(world).start();
        Agreement agreement = new Agreement(world);
        assertThat(world.runUntil(agreement::isReached, Scenario.CONVERGENCE))
                .as(agreement::obstacle)
                .isTrue();
        keys.checkRows();
        System.out.printf(
                "keys: seed %d: %d keys, %d of two strangers%n",
                seed, keys.keys().size(), keys.excused());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a deletion may fail
    private static void step(Machine machine, UniqueKeys keys, Random random) {
        NodeRun process = machine.running();
        int kind = random.nextInt(100);
        if (kind < 80) {
            keys.insert(machine, 1 + random.nextInt(3), 0);
        } else if (kind < 84) {
            keys.insert(machine, 100, 0); // is compressed
        } else if (kind < 86) {
            keys.insert(machine, 100, 1000); // is fetched
        } else if (process != null && kind < 92) {
            process.adjustClock();
        } else if (process != null) {
            process.node().write(List.of(Statement.of("DELETE FROM account WHERE id > 0")));
        }
    }
}
