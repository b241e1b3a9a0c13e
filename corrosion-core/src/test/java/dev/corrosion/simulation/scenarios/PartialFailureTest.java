package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.Link;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Parts of a cluster in three zones fail while the healthy nodes write. Healthy nodes can reach each other all the time. {@code
 * -Dcrowd.size}, {@code -Dcrowd.regions} and {@code -Dcrowd.seed} change the larger cluster.
 */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class PartialFailureTest {

    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration LINKS_OF_START_CLOSED = Duration.ofSeconds(35);
    private static final int STEPS_PER_WRITE = 10;
    private static final int FAULT_SECONDS = 20;

    /** With the bounds for the p99 of a write, for the time until the dead are down, and for healthy members suspected at once. */
    enum Failure {
        CRASH(1, 5, 0),
        ZONE_DIES(1, 7, 0),
        SHORT_PAUSES(1.5, 9, 0),
        PARTITION(1, 7, 0),
        LOSSY_ZONE(1, 5, 1),
        TWO_ZONES_APART(1, 7, 1),
        STALLS(1, 5, 0),
        DEAF(1, 5, 0),
        LOSSY(1, 5, 0),
        FLAPPING(1, 5, 0),
        MOST_DIE(10, 20, 0);

        final double writeSeconds;
        final double downSeconds;
        final int suspects;

        Failure(double writeSeconds, double downSeconds, int suspects) {
            this.writeSeconds = writeSeconds;
            this.downSeconds = downSeconds;
            this.suspects = suspects;
        }
    }

    @ParameterizedTest
    @EnumSource
    void twelveNodes(Failure failure, @TempDir Path directory) {
        check(failure, new Crowd(directory, 12, 1));
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void manyNodes(Failure failure, @TempDir Path directory) {
        check(
                failure,
                new Crowd(directory, Integer.getInteger("crowd.size", 48), Integer.getInteger("crowd.regions", 1)));
    }

    /** Each region loses one of its three members, and with it a third of its bridges. */
    @Tag("long")
    @Test
    void aZoneDiesInManySmallRegions(@TempDir Path directory) {
        check(Failure.ZONE_DIES, new Crowd(directory, 48, 16));
    }

    /** Only the first zone reaches both others, so it must pass on their writes. */
    @ParameterizedTest
    @CsvSource({"3, 1", "5, 1", "12, 1", "12, 4", "24, 1"})
    void writesGoAroundBrokenPaths(int size, int regions, @TempDir Path directory) {
        try (Crowd crowd = new Crowd(directory, size, regions)) {
            crowd.form();
            Run run = new Run(crowd);
            run.between(run.where(number -> number % 3 == 1), run.where(number -> number % 3 == 2), Link::broken);
            run.pass(FAULT_SECONDS);
            assertThat(run.writeP99()).isLessThanOrEqualTo(1);
            assertThat(run.wronglyDown).isEmpty();
        }
    }

    /**
     * The zone that was cut off is still accusing healthy members when its packets get through again. After three seconds, a large cluster has
     * not yet noticed the loss of all those accusers, so it believes a few of them until the refutation arrives.
     */
    @ParameterizedTest
    @CsvSource({"12, 1, 0", "12, 2, 0", "12, 3, 0"})
    void aShortPartitionHeals(int size, int seconds, int suspects, @TempDir Path directory) {
        try (Crowd crowd = new Crowd(directory, size, 1)) {
            crowd.form();
            crowd.world.run(LINKS_OF_START_CLOSED);
            Run run = new Run(crowd);
            run.between(run.failing(number -> number % 3 == 2), run.healthy, Link::broken);
            run.pass(seconds);
            run.heal();
            run.pass(5);
            assertThat(run.wronglyDown).isEmpty();
            assertThat(run.mostSuspects).as("suspects").isLessThanOrEqualTo(suspects);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"3, 2", "8, 0"})
    void aShortPartitionOfManyNodesHeals(int seconds, int suspects, @TempDir Path directory) {
        aShortPartitionHeals(48, seconds, suspects, directory);
    }

    private static void check(Failure failure, Crowd crowd) {
        try (crowd) {
            crowd.form();
            crowd.world.run(LINKS_OF_START_CLOSED);
            Run run = new Run(crowd);
            double down = run.kill(run.cause(failure));
            double write = run.writeP99();
            crowd.print(String.format(
                    Locale.ROOT,
                    "%s: write p99 %.1f s, down after %.1f s, %d healthy suspects at once, %d healthy down",
                    failure,
                    write,
                    down,
                    run.mostSuspects,
                    run.wronglyDown.size()));
            assertThat(run.wronglyDown).isEmpty();
            assertThat(run.mostSuspects).as("suspects").isLessThanOrEqualTo(failure.suspects);
            assertThat(write).as("p99 of a write").isLessThanOrEqualTo(failure.writeSeconds);
            assertThat(down).as("seconds until down").isLessThanOrEqualTo(failure.downSeconds);
        }
    }

    private static final class Run {

        private record Awaited(Machine reader, int note, long writtenAt) {}

        private final Crowd crowd;
        private final World world;
        private final List<Machine> all;
        private final List<Machine> healthy;
        private final Set<InetSocketAddress> failed = new HashSet<>();
        private final List<Awaited> awaited = new ArrayList<>();
        private final List<Long> latencies = new ArrayList<>();
        private final Set<String> wronglyDown = new TreeSet<>();
        private int mostSuspects;
        private int steps;

        Run(Crowd crowd) {
            this.crowd = crowd;
            world = crowd.world;
            all = crowd.running();
            healthy = new ArrayList<>(all);
            all.forEach(observer ->
                    observer.process().node().memberChanges().subscribe(members -> observe(observer, members)));
        }

        private void observe(Machine observer, List<Member> members) {
            if (healthy.contains(observer)) {
                List<Member> wrong = members.stream()
                        .filter(member -> member.state() != Member.State.ALIVE && !failed.contains(member.address()))
                        .toList();
                mostSuspects = Math.max(mostSuspects, wrong.size());
                wrong.stream()
                        .filter(member -> !member.isPresent())
                        .map(Member::name)
                        .forEach(wronglyDown::add);
            }
        }

        private List<Machine> where(IntPredicate number) {
            return all.stream().filter(machine -> number.test(machine.number)).toList();
        }

        private List<Machine> failing(IntPredicate number) {
            healthy.removeAll(where(number));
            where(number).forEach(machine -> failed.add(machine.address));
            return where(number);
        }

        /** Lets the failure act for a while, and returns the machines that die then. */
        List<Machine> cause(Failure failure) {
            IntPredicate zone = number -> number % 3 == 2;
            IntPredicate two = number -> number == 7 || number == 8;
            switch (failure) {
                case SHORT_PAUSES -> all.forEach(machine -> pause(machine, machine.number % 4 * 500, 200, 2000, 100));
                case STALLS ->
                    failing(number -> number % 4 == 3).forEach(machine -> pause(machine, 0, 3000, 10_000, 2));
                case PARTITION -> between(failing(zone), healthy, Link::broken);
                case LOSSY_ZONE -> between(failing(zone), all, link -> link.lossy(0.5));
                case TWO_ZONES_APART -> between(failing(zone), where(number -> number % 3 == 1), Link::broken);
                case DEAF, FLAPPING -> change(all, failing(two), Link::broken);
                case LOSSY -> change(failing(two), all, link -> link.lossy(0.8));
                case CRASH, ZONE_DIES, MOST_DIE -> {}
            }
            if (!healthy.equals(all)) {
                pass(FAULT_SECONDS);
            } else if (failure == Failure.SHORT_PAUSES) {
                world.run(Duration.ofSeconds(FAULT_SECONDS));
            }
            if (failure == Failure.PARTITION || failure == Failure.FLAPPING) {
                heal();
            }
            return failing(
                    switch (failure) {
                        case ZONE_DIES, SHORT_PAUSES -> zone;
                        case MOST_DIE -> number -> number >= Math.max(3, all.size() / 5);
                        default -> number -> number == 9;
                    });
        }

        void heal() {
            world.links.heal();
            until(() -> all.stream().allMatch(Crowd.seesExactly(all)));
        }

        private void pause(Machine machine, int first, int millis, int period, int times) {
            for (long i = 0; i < times; i++) {
                world.time.in(
                        Duration.ofMillis(first + i * period),
                        () -> machine.pausedUntil =
                                world.time.now() + Duration.ofMillis(millis).toNanos());
            }
        }

        private void between(List<Machine> some, List<Machine> others, UnaryOperator<Link> fault) {
            change(some, others, fault);
            change(others, some, fault);
        }

        private void change(List<Machine> senders, List<Machine> receivers, UnaryOperator<Link> fault) {
            senders.forEach(from -> receivers.forEach(to -> world.links.change(from.address, to.address, fault)));
        }

        /** Returns the seconds until the victims are down for all healthy nodes. */
        double kill(List<Machine> victims) {
            Set<ActorId> ids = victims.stream().map(Crowd::id).collect(Collectors.toSet());
            victims.forEach(machine -> machine.crash(1));
            return until(() -> healthy.stream()
                    .flatMap(machine -> Crowd.present(machine).stream())
                    .noneMatch(member -> ids.contains(member.id())));
        }

        private void pass(int seconds) {
            long end = world.time.now() + Duration.ofSeconds(seconds).toNanos();
            until(() -> world.time.now() >= end);
        }

        private double until(BooleanSupplier condition) {
            long begin = world.time.now();
            while (!condition.getAsBoolean()) {
                assertThat(Duration.ofNanos(world.time.now() - begin)).isLessThan(Duration.ofMinutes(2));
                if (steps++ % STEPS_PER_WRITE == 0) {
                    long at = world.time.now();
                    int note = crowd.insert(healthy.get(world.random.nextInt(healthy.size())));
                    healthy.forEach(reader -> awaited.add(new Awaited(reader, note, at)));
                }
                world.run(STEP);
                awaited.removeIf(one -> !healthy.contains(one.reader()) || hasArrived(one));
            }
            // A step can end some microseconds late.
            return Duration.ofNanos(world.time.now() - begin).toMillis() / 1e3;
        }

        private boolean hasArrived(Awaited one) {
            return Crowd.count(one.reader(), "note WHERE id = " + one.note()) == 1
                    && latencies.add(world.time.now() - one.writtenAt());
        }

        double writeP99() {
            until(awaited::isEmpty);
            latencies.sort(null);
            return latencies.get(latencies.size() * 99 / 100) / 1e9;
        }
    }
}
