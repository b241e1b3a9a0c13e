package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.invariants.TrafficPeak;
import dev.corrosion.simulation.scenarios.SharedWork.Bug;
import dev.corrosion.simulation.simulator.Link;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Instances of an application that share the changes of a result, on whole nodes. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class SharedWorkTest {

    private static final int MACHINES = 5;
    private static final Duration INTERVAL = Duration.ofMillis(50);

    /** Time in which a crash is detected, and what the node had not handled is handled by others. */
    private static final Duration RECOVERY = Duration.ofSeconds(60);

    private static final Settings SETTINGS = new Settings(
            MACHINES,
            1,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ofHours(24),
            Duration.ofSeconds(5),
            Duration.ofHours(1),
            Long.MAX_VALUE - 1,
            SimulatedNode.SNAPSHOT_BYTES,
            0,
            CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
            0);

    private final Path directory;
    private World world;
    private SharedWork work;

    SharedWorkTest(@TempDir Path directory) {
        this.directory = directory;
        this.world = new World(0, SETTINGS, directory, PlantedBug.NONE, null);
        this.work = new SharedWork(world, Bug.NONE);
    }

    private void start(long seed, Bug bug) {
        world = new World(seed, SETTINGS, directory, PlantedBug.NONE, null);
        work = new SharedWork(world, bug);
        world.machines.forEach(Machine::start);
        world.run(Duration.ofSeconds(15));
        work.write(INTERVAL);
        world.run(Duration.ofSeconds(5));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void finish() {
        work.stopWriting();
        world.links.heal();
        world.machines.forEach(Machine::start);
        world.run(RECOVERY);
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(world.runUntil(condition, Duration.ofMinutes(1))).as(what).isTrue();
    }

    private void restartAll() {
        for (Machine machine : world.machines) {
            work.leave(machine);
            await(machine + " has left", () -> machine.running() == null);
            world.run(Duration.ofSeconds(1));
            machine.start();
            world.run(Duration.ofSeconds(5));
        }
    }

    private void crashSome(int times) {
        Random random = new Random(world.random.nextLong());
        for (int i = 0; i < times; i++) {
            Machine machine = world.machines.get(random.nextInt(MACHINES));
            machine.crash(1);
            world.run(Duration.ofMillis(100L + random.nextInt(8000)));
            machine.start();
            world.run(Duration.ofMillis(2000L + random.nextInt(3000)));
        }
    }

    @LongerAtNight
    @ParameterizedTest
    @MethodSource("moreSeeds")
    void rollingRestartRepeatsNothing(long seed) {
        start(seed, Bug.NONE);
        restartAll();
        finish();

        assertThat(work.orders()).isGreaterThan(500);
        assertThat(work.lost()).isEmpty();
        assertThat(work.repeated()).isZero();
    }

    @LongerAtNight
    @ParameterizedTest
    @MethodSource("seeds")
    void releaseWithAnotherQueryRepeatsNothing(long seed) {
        start(seed, Bug.NONE);
        work.query = SharedWork.LATER;
        restartAll();
        finish();

        assertThat(work.lost()).isEmpty();
        assertThat(work.repeated()).isZero();
    }

    /** From now on most orders leave the result before their call has succeeded. */
    private void letOrdersPass() {
        work.changes = 0;
        work.passing = 0.8;
        work.maxCallMillis = 900;
        work.failing = 0.05;
    }

    /** An instance waits ten seconds for a row whose mark seems to be ahead. Its own earlier marks must not cause that. */
    @Test
    void latestStateOfARowThatChangesOftenIsNotDelayed() {
        work.marksLag = Duration.ofMillis(700);
        world.machines.get(0).start();
        world.run(Duration.ofSeconds(30));
        work.changes = 1;
        for (int round = 0; round < 10; round++) {
            work.write(INTERVAL);
            world.run(Duration.ofSeconds(2));
            work.stopWriting();
            world.run(Duration.ofSeconds(5));

            assertThat(work.orders()).isOne();
            assertThat(work.lost()).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void rollingRestartDeliversOrdersThatHaveLeftOnce() {
        start(1, Bug.NONE);
        letOrdersPass();
        restartAll();
        finish();

        assertThat(work.lost()).isEmpty();
        assertThat(work.repeated()).isZero();
    }

    /** Each order leaves before the others have its mark, which many of them never see. */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("passingSeeds")
    void ordersThatTheirCallsTakeOutAreNotRepeated(long seed) {
        start(seed, Bug.NONE);
        work.changes = 0;
        work.closes = true;
        work.passing = 0.3;
        restartAll();
        finish();

        assertThat(work.lost()).isEmpty();
        assertThat(work.repeated()).isZero();
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("passingSeeds")
    void crashesLoseNoOrderThatHasLeft(long seed) {
        start(seed, Bug.NONE);
        letOrdersPass();
        crashSome(5);
        work.stopWriting();
        world.machines.forEach(machine -> machine.crash(1));
        finish();

        System.out.println("10 crashes with orders that leave: " + work);
        assertThat(work.lost()).isEmpty();
        assertThat(work.repeated()).isLessThanOrEqualTo(10 * 2);
    }

    static LongStream passingSeeds() {
        return LongStream.rangeClosed(1, Long.getLong("passing.seeds", 1));
    }

    @LongerAtNight
    @ParameterizedTest
    @MethodSource("partitionSeeds")
    void disksThatFailInTurnLoseNothing(long seed) {
        start(seed, Bug.NONE);
        work.passing = seed % 2 == 0 ? 0.5 : 0;
        for (int fault = 0; fault < 3; fault++) {
            Machine bad = world.machines.get(world.random.nextInt(MACHINES));
            switch (fault) {
                case 0 -> bad.stallDisk();
                case 1 -> bad.hangDisk();
                default -> bad.diskFull = true;
            }
            world.run(Duration.ofSeconds(30));
            bad.diskFull = false;
            bad.resumeDisk();
            world.run(Duration.ofSeconds(world.random.nextInt(15)));
        }
        finish();

        System.out.println("3 bad disks: " + work);
        assertThat(work.lost()).isEmpty();
        assertThat(work.repeated()).isLessThan(256);
    }

    /** Instances that it cannot accept take its rows too. */
    @LongerAtNight
    @ParameterizedTest
    @MethodSource("fullDiskSeeds")
    void fullDiskStopsOnlyItsOwnInstance(long seed) {
        start(seed, Bug.NONE);
        Machine full = world.machines.get(0);
        full.diskFull = true;
        for (Machine machine : world.machines.subList(1, MACHINES)) {
            machine.crash(1);
            world.run(Duration.ofSeconds(1));
            machine.start();
        }
        world.run(Duration.ofMinutes(3));
        assertThat(work.lost()).hasSizeLessThan(work.orders() / 30);

        full.diskFull = false;
        finish();
        System.out.println("full disk: " + work);
        assertThat(work.lost()).isEmpty();
        assertThat(work.repeated()).isLessThan(300);
    }

    /** Prints the number of repeated calls. */
    @LongerAtNight
    @ParameterizedTest
    @MethodSource("moreSeeds")
    void crashesLoseNothingAndRepeatWhatWasUnderWay(long seed) {
        start(seed, Bug.NONE);
        crashSome(10);
        finish();

        System.out.println("10 crashes: " + work);
        assertThat(work.lost()).isEmpty();
        assertThat(work.repeated()).isLessThanOrEqualTo(10 * 2);
    }

    /** Prints the number of repeated calls. */
    @LongerAtNight
    @ParameterizedTest
    @MethodSource("partitionSeeds")
    void partitionLosesNothing(long seed) {
        start(seed, Bug.NONE);
        work.passing = seed % 2 == 0 ? 0.5 : 0;
        for (Machine one : world.machines.subList(0, 2)) {
            for (Machine other : world.machines.subList(2, MACHINES)) {
                world.separate(one, other);
            }
        }
        int before = work.orders();
        world.run(Duration.ofSeconds(30));
        int during = work.orders() - before;
        world.links.heal();
        world.run(Duration.ofSeconds(30));
        finish();

        System.out.println(during + " orders in a partition of 30 s; " + work);
        assertThat(work.lost()).isEmpty();
        assertThat(work.repeated()).isLessThan(during / 10);
    }

    /** Crashes, one-way partitions, full disks, pauses and releases with another query, all at once. */
    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("seeds")
    void manyFaultsLoseNothing(long seed) {
        start(seed, Bug.NONE);
        Random random = new Random(seed);
        for (int i = 0; i < 30; i++) {
            Machine machine = world.machines.get(random.nextInt(MACHINES));
            Machine other = world.machines.get(random.nextInt(MACHINES));
            switch (random.nextInt(6)) {
                case 0 -> machine.crash(random.nextDouble());
                case 1 -> world.links.change(machine.address, other.address, Link::broken);
                case 2 -> machine.diskFull = !machine.diskFull;
                case 3 -> machine.pausedUntil = world.time.now() + random.nextInt(10) * 1_000_000_000L;
                case 4 -> {
                    if (machine.running() != null) {
                        work.leave(machine);
                    }
                }
                default -> {
                    work.query = random.nextBoolean() ? SharedWork.ORDERS : SharedWork.LATER;
                    world.links.heal();
                    world.machines.forEach(Machine::start);
                }
            }
            world.run(Duration.ofMillis(random.nextInt(8000)));
        }
        world.machines.forEach(machine -> machine.diskFull = false);
        finish();

        System.out.println("many faults: " + work);
        assertThat(work.lost()).isEmpty();
    }

    static LongStream seeds() {
        return Seeds.upTo("sharedWork", 1, 4);
    }

    static LongStream moreSeeds() {
        return Seeds.upTo("sharedWork", 1, 8);
    }

    static LongStream fullDiskSeeds() {
        return Seeds.upTo("sharedWork", 1, 2);
    }

    /** Orders leave the result only with even seeds. */
    static LongStream partitionSeeds() {
        return Seeds.few("sharedWork", Tier.choose(new long[] {2}, new long[] {1, 2, 3, 4}));
    }

    @Tag("long")
    @Test
    void noticesInstancesThatForgetWhatTheyHaveHandled() {
        start(1, Bug.NO_MARKS);
        restartAll();
        finish();

        assertThat(work.repeated()).isPositive();
    }

    @Tag("long")
    @Test
    void noticesRowsThatCountAsHandledTooEarly() {
        start(1, Bug.EARLY_SUCCESS);
        crashSome(10);
        finish();

        assertThat(work.lost()).isNotEmpty();
    }

    /** Prints the share of the traffic. */
    @LongerAtNight
    @Test
    void costsLessThanHalfOfTheChangesAndNothingWithoutThem() {
        Duration window = Duration.ofSeconds(Tier.choose(4, 20));
        TrafficPeak traffic = new TrafficPeak();
        start(5, Bug.NONE);
        work.stopWriting();
        world.run(RECOVERY);
        world.watch(traffic);
        world.run(window);
        long idle = traffic.all();
        long versions = versions();
        traffic.reset();
        world.run(Duration.ofSeconds(20));
        assertThat(versions()).as("transactions while nothing changes").isEqualTo(versions);

        traffic.reset();
        work.changes = 0;
        work.write(Duration.ofMillis(2));
        world.run(window);
        long shared = traffic.all() - idle;

        work.stopSharing();
        world.run(window.dividedBy(4));
        traffic.reset();
        world.run(window);
        long alone = traffic.all() - idle;
        double share = (double) (shared - alone) / alone;
        System.out.printf(
                "500 orders a second: %d bytes/s, and %.0f %% more to share them%n",
                alone / window.toSeconds(), share * 100);
        assertThat(share).isBetween(0.0, 0.5);
    }

    private long versions() {
        return world.running().get(0).node().status().versions().values().stream()
                .mapToLong(held -> held.head())
                .sum();
    }
}
