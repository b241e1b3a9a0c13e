package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Lookups while disks stall and recover at random, and while all nodes are occupied at once. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class LookupFaultsTest {

    private static final int MAX_FOLLOWERS = 8;

    private final Path directory;

    LookupFaultsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static LongStream seeds() {
        return Seeds.few("lookups", 9);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void neverGoBack(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Settings settings = new Settings(
                3 + random.nextInt(4),
                1 + random.nextInt(2),
                Duration.ZERO,
                Duration.ZERO,
                Duration.ofDays(1),
                Duration.ofSeconds(5),
                Duration.ofHours(1),
                random.nextBoolean() ? 40 : Long.MAX_VALUE - 1,
                Long.MAX_VALUE,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
        World world = new World(
                seed,
                settings,
                directory,
                PlantedBug.NONE,
                Boolean.getBoolean("simulation.trace") ? System.out::println : null);
        try {
            Lookups lookups = new Lookups(world);
            world.machines.forEach(Machine::start);
            world.run(Duration.ofSeconds(10));
            Map<NodeRun, List<Long>> rows = new HashMap<>();
            int calm = 5 + random.nextInt(40);
            for (long step = 1; step <= 400; step++) {
                Machine machine = world.machines.get(random.nextInt(world.machines.size()));
                List<Long> own = rows.computeIfAbsent(machine.process(), first -> new ArrayList<>());
                if (step == 20) {
                    machine.stallDisk();
                } else if (random.nextInt(calm) == 0) {
                    lookups.requireOnlyReplicatedRows(machine);
                    changeFault(world, machine, random);
                } else if (random.nextInt(8) == 0) {
                    writeNote(machine, step);
                } else if (own.size() < 4) {
                    own.add(step);
                    lookups.put(machine, step);
                } else if (random.nextInt(4) == 0) {
                    lookups.delete(machine, own.remove(0));
                } else {
                    lookups.put(machine, own.get(random.nextInt(own.size())));
                }
                world.run(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 20 : 1000)));
                lookups.requireOwnChanges();
            }
            world.links.heal();
            world.machines.forEach(LookupFaultsTest::mend);
            world.run(Scenario.CONVERGENCE);
            for (Machine machine : world.machines) {
                lookups.requireOnlyReplicatedRows(machine);
                assertThat(lookups.followsPeer(machine))
                        .as("%s follows a source", machine)
                        .isFalse();
                assertThat(lookups.shown(machine)).isEqualTo(Lookups.stored(world.machines.get(0)));
                assertThat(machine.process().node().status().warnings()).noneMatch(line -> line.contains("lookups"));
            }
        } finally {
            world.close();
        }
    }

    /** A note that is too large to be pushed lets changes of the catalogue overtake it. */
    @SuppressWarnings("FutureReturnValueIgnored") // a write may fail
    private static void writeNote(Machine machine, long id) {
        String sql = "INSERT INTO note VALUES (?1, hex(zeroblob(?1 % 2 * 50000)))";
        machine.process().node().write(List.of(Statement.of(sql, id)));
    }

    private static void changeFault(World world, Machine machine, Random random) {
        int fault = random.nextInt(12);
        world.log.note(machine + " gets fault " + fault);
        mend(machine);
        switch (fault) {
            case 0, 1 -> machine.stallDisk();
            case 2 -> machine.hangDisk();
            case 3 -> machine.diskFull = true;
            case 4 -> machine.process().occupyWriter(Duration.ofMillis(random.nextInt(8000)));
            case 5 ->
                machine.pausedUntil = world.time.now()
                        + Duration.ofMillis(random.nextInt(3000)).toNanos();
            case 6 -> {
                machine.crash(1);
                machine.start();
            }
            case 7 -> {
                world.cutOff(machine);
                world.run(Duration.ofMillis(random.nextInt(2000)));
                world.links.heal();
            }
            case 8 -> {
                machine.diskFull = true;
                machine.reportsDiskErrors = false; // so it falls behind without knowing
            }
            case 9 -> {
                machine.flushTime = Duration.ofSeconds(2);
                machine.commitTime = Duration.ofMillis(random.nextInt(1500));
            }
            default -> {}
        }
    }

    private static void mend(Machine machine) {
        machine.resumeDisk();
        machine.diskFull = false;
        machine.reportsDiskErrors = true;
        machine.flushTime = Duration.ofMillis(2);
        machine.commitTime = Duration.ZERO;
    }

    @Test
    void sourceLimitsItsFollowers() {
        try (Crowd crowd = new Crowd(directory, MAX_FOLLOWERS + 3, 1)) {
            Lookups lookups = new Lookups(crowd.world);
            crowd.form();
            crowd.world.run(Duration.ofSeconds(10));
            Machine source = crowd.running().get(0);
            crowd.runningExcept(List.of(source)).forEach(machine -> machine.diskFull = true);
            lookups.put(source, 1);
            crowd.world.run(Duration.ofSeconds(20));
            assertThat(crowd.running()).filteredOn(lookups::followsPeer).hasSize(MAX_FOLLOWERS);
        }
    }

    /** Each node applies a large transaction for 15 to 25 s, while the author changes an instance each second. */
    @Test
    @LongerAtNight
    void largeTransactionCausesNoStorm() {
        int nodes = Integer.getInteger("crowd.size", Tier.choose(24, 200));
        try (Crowd crowd = new Crowd(directory, nodes, 1)) {
            World world = crowd.world;
            Lookups lookups = new Lookups(world);
            lookups.followsOwnCopy = false;
            crowd.form();
            Machine author = crowd.running().get(0);
            world.write(
                    author,
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 2600)"
                            + " INSERT INTO instance SELECT i, 0, printf('%x %x %.300c', random(), random(), 'x') FROM n");
            crowd.await(
                    "have the instances",
                    crowd.running(),
                    machine -> Crowd.count(machine, "instance") == 2600,
                    Duration.ofMinutes(1));
            world.run(Duration.ofSeconds(35));
            lookups.messages = 0;
            lookups.bytes = 0;
            lookups.copies = 0;
            Crowd.Load before = crowd.load();
            long suspected = crowd.memberEvents("suspected");

            crowd.runningExcept(List.of(author)).forEach(machine -> machine.process()
                    .occupyWriter(Duration.ofMillis(15_000L + world.random.nextInt(10_000))));
            for (int second = 1; second <= 30; second++) {
                lookups.put(author, second);
                world.run(Duration.ofSeconds(1));
                if (second < 15) {
                    assertThat(lookups.copies)
                            .as("copies while all are occupied")
                            .isLessThanOrEqualTo(2 * MAX_FOLLOWERS);
                }
            }

            Crowd.Load all = crowd.load().minus(before);
            crowd.print(lookups.copies + " copies, " + lookups.messages + " messages and " + lookups.bytes
                    + " bytes of " + all);
            assertThat(lookups.copies).isBetween(1L, (long) nodes);
            assertThat(lookups.messages).isLessThan(all.messages() / 4);
            assertThat(crowd.memberEvents("suspected")).isEqualTo(suspected);
            assertThat(crowd.running()).noneMatch(lookups::followsPeer);
        }
    }
}
