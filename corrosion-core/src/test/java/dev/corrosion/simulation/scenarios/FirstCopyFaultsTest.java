package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Seeds;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.Pods;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * I11: no ready node lacks a row that the cluster had acknowledged before that node first started. Nodes crash, lose their disks and
 * are cut off, but one seed node keeps its disk. Some nodes do not wait, and so are ready without evidence; I11 does not cover them.
 */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class FirstCopyFaultsTest {

    static LongStream seeds() {
        return Seeds.range("firstCopy", 1, 6);
    }

    @Test
    void readyNodesHaveTheRowsFromBeforeTheirFirstStart(@TempDir Path directory) {
        run(7, directory);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("seeds")
    void readyNodesHaveTheRowsFromBeforeTheirFirstStart(long seed, @TempDir Path directory) {
        run(seed, directory);
    }

    private static void run(long seed, Path directory) {
        try (Crowd crowd = new Crowd(directory, 5, 1)) {
            new History(crowd, new Random(new SplittableRandom(seed).nextLong())).run();
        }
    }

    private static final class History {
        private final Crowd crowd;
        private final World world;
        private final Random random;
        private final List<Machine> seeds;

        /** Rows that all nodes had when the present database of a machine was created. */
        private final Map<Machine, Integer> owed = new HashMap<>();

        private final Set<NodeRun> checked = new HashSet<>();
        private int acknowledged;

        History(Crowd crowd, Random random) {
            this.crowd = crowd;
            this.world = crowd.world;
            this.random = random;
            this.seeds = world.machines.subList(0, 1 + random.nextInt(3));
            for (Machine machine : world.machines) {
                machine.seeds = seeds.stream().map(World::seedNode).toList();
                machine.waitForSync = random.nextInt(3) == 0 ? null : Duration.ofSeconds(5 + random.nextInt(26));
            }
        }

        void run() {
            for (int round = 0; round < 3; round++) {
                recover();
                acknowledged = crowd.insert(draw(world.machines));
                crowd.awaitNotes(Duration.ofMinutes(1));
                world.run(Duration.ofSeconds(30)); // until each node knows that its copy is that of the cluster
                Machine keeper = draw(seeds);
                if (random.nextBoolean()) {
                    world.machines.forEach(machine -> crash(machine, keeper));
                }
                for (int step = 0; step < 10; step++) {
                    disturb(draw(world.machines), keeper);
                    watch(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 500 : 40_000)));
                }
            }
            recover();
        }

        private void disturb(Machine machine, Machine keeper) {
            if (machine.running() == null) {
                start(machine);
                return;
            }
            switch (random.nextInt(4)) {
                case 0 -> world.links.heal();
                case 1 -> world.cutOff(machine);
                default -> crash(machine, keeper);
            }
        }

        private void crash(Machine machine, Machine keeper) {
            machine.crash(1);
            if (!machine.equals(keeper) && random.nextInt(3) > 0) {
                machine.wipe();
                owed.remove(machine);
            }
        }

        private void start(Machine machine) {
            owed.putIfAbsent(machine, acknowledged);
            machine.start();
        }

        private void recover() {
            world.links.heal();
            for (Machine machine : world.machines) {
                if (machine.running() == null) {
                    start(machine);
                    watch(Duration.ofMillis(random.nextInt(8000)));
                }
            }
            assertThat(world.runUntil(
                            () -> check() && world.machines.stream().allMatch(Pods::isReady), Duration.ofMinutes(3)))
                    .as("all nodes become ready")
                    .isTrue();
        }

        private void watch(Duration duration) {
            world.runUntil(() -> !check(), duration);
        }

        /** Checks each node in the step in which it becomes ready. */
        private boolean check() {
            for (NodeRun process : world.running()) {
                Machine machine = process.machine();
                if (machine.waitForSync != null && Pods.isReady(machine) && checked.add(process)) {
                    int rows = owed.getOrDefault(machine, 0);
                    assertThat(Crowd.count(machine, "note WHERE id <= " + rows))
                            .as("I11: rows of the ready node %s at %d ms", machine, world.time.now() / 1_000_000)
                            .isEqualTo(rows);
                }
            }
            return true;
        }

        private Machine draw(List<Machine> machines) {
            return machines.get(random.nextInt(machines.size()));
        }
    }
}
