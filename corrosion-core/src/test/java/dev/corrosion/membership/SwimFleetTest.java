package dev.corrosion.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures speed and accuracy of the failure detector in large clusters, and prints the figures with their seeds.
 */
class SwimFleetTest {

    @Test
    void detectsCrashWithinFiveSecondsInHundredNodes() {
        assertThat(slowestDetection(100, 4, 5)).isLessThanOrEqualTo(Duration.ofSeconds(5));
    }

    @Test
    @Tag("nightly")
    void detectsCrashWithinFiveSecondsInThousandNodes() {
        assertThat(slowestDetection(100, 20, 5)).isLessThanOrEqualTo(Duration.ofSeconds(5));
        assertThat(slowestDetection(1000, 2, 10)).isLessThanOrEqualTo(Duration.ofSeconds(5));
    }

    @Tag("medium")
    @ParameterizedTest
    @CsvSource({"48, 12, 10", "100, 50, 40", "100, 90, 120"})
    void findsEveryDeathWhenManyNodesDieAtOnce(int size, int dead, int seconds) {
        List<Long> millis = new ArrayList<>();
        for (int seed = 1; seed <= 7; seed++) {
            SwimFleet fleet = new SwimFleet(size, Lifeguard.ON, 0, seed);
            List<Long> seen = new ArrayList<>();
            fleet.observe((observer, member, change, now) -> {
                assertThat(member).isLessThan(dead);
                if (change.after().state() == Member.State.DOWN) {
                    seen.add(now);
                }
            });
            long crashed = fleet.now();
            IntStream.range(0, dead).forEach(fleet::crash);
            fleet.run(Duration.ofSeconds(seconds));
            assertThat(seen).hasSize(dead * (size - dead));
            millis.add((seen.get(seen.size() - 1) - crashed) / 1_000_000);
        }
        millis.sort(null);
        report("%d of %d nodes crash at once, seeds 1-7: all are DOWN everywhere after %s ms", dead, size, millis);
    }

    @Test
    void detectsCrashWhoseWatcherIsTooSlowToAccuse() {
        SwimFleet fleet = new SwimFleet(30, Lifeguard.ON, 0, 1);
        List<Integer> ring = IntStream.range(0, 30)
                .boxed()
                .sorted(Comparator.comparing(fleet::id))
                .toList();
        List<Integer> down = new ArrayList<>();
        fleet.observe((observer, member, change, now) -> {
            if (change.after().state() == Member.State.DOWN) {
                down.add(member);
            }
        });
        fleet.delayTimers(ring.get(0), Duration.ofMillis(200));
        fleet.run(Duration.ofSeconds(5));

        fleet.crash(ring.get(1));
        fleet.run(Duration.ofSeconds(25));

        assertThat(down).hasSize(29).containsOnly(ring.get(1));
    }

    @Test
    void toleratesLongerPauseWhileAllNodesAreShortOfProcessorTime() {
        SwimFleet fleet = new SwimFleet(30, Lifeguard.ON, 0, 1);
        Set<Member.State> seen = new HashSet<>();
        fleet.observe((observer, member, change, now) -> seen.add(change.after().state()));

        IntStream.range(0, 30).forEach(node -> fleet.delayTimers(node, Duration.ofMillis(100)));
        fleet.run(Duration.ofSeconds(10)); // local health is a mean of several periods
        fleet.starve(7, Duration.ofSeconds(8).toNanos());
        fleet.run(Duration.ofSeconds(30));

        assertThat(seen).containsExactlyInAnyOrder(Member.State.SUSPECT, Member.State.ALIVE);
    }

    @Test
    void detectsCrashAsSoonAfterManyFalseAlarms() {
        SwimFleet fleet = new SwimFleet(100, Lifeguard.ON, 0, 1);
        Set<Integer> suspects = new HashSet<>();
        fleet.observe((observer, member, change, now) -> suspects.add(member));
        pause(fleet, 0, 25);
        assertThat(suspects).hasSizeGreaterThan(10);

        assertThat(Duration.ofNanos(detection(fleet, 99, 99))).isLessThan(Duration.ofSeconds(4));
    }

    @Test
    void detectsCrashAsSoonWhileOneMemberPausesAgainAndAgain() {
        SwimFleet fleet = new SwimFleet(100, Lifeguard.ON, 0, 1);
        IntStream.range(0, 20).forEach(round -> pause(fleet, 0, 1));

        assertThat(Duration.ofNanos(detection(fleet, 99, 99))).isLessThan(Duration.ofSeconds(4));
    }

    private static void pause(SwimFleet fleet, int from, int to) {
        IntStream.range(from, to)
                .forEach(node -> fleet.starve(node, Duration.ofSeconds(2).toNanos()));
        fleet.run(Duration.ofSeconds(5));
    }

    @Tag("long")
    @Test
    void declaresNobodyDownDespitePacketLoss() {
        assertThat(falseDowns(200, 0.05, Duration.ofMinutes(10), 1)).isZero();
    }

    @Test
    @Tag("nightly")
    void declaresNobodyDownDuringADayOfPacketLoss() {
        assertThat(falseDowns(1000, 0.05, Duration.ofHours(24), 1)).isZero();
    }

    @Tag("long")
    @Test
    void reducesFalseDownsFiftyfoldWithLifeguard() {
        assertThat(falseDownReduction(100, 1, 1000, 6000, Duration.ofMinutes(8)))
                .isGreaterThanOrEqualTo(50);
    }

    @ParameterizedTest
    @Tag("nightly")
    @CsvSource({"100, 2, 500, 3000, 10", "100, 2, 1000, 6000, 10", "1000, 1, 1000, 6000, 3"})
    void reducesFalseDownsForAnyPauseAndClusterSize(int size, long seed, long minPause, long maxPause, int minutes) {
        assertThat(falseDownReduction(size, seed, minPause, maxPause, Duration.ofMinutes(minutes)))
                .isGreaterThanOrEqualTo(50);
    }

    @Test
    void repeatsRunWithSameSeed() {
        SwimFleet first = new SwimFleet(30, Lifeguard.ON, 0.2, 7);
        SwimFleet second = new SwimFleet(30, Lifeguard.ON, 0.2, 7);
        first.run(Duration.ofMinutes(5));
        second.run(Duration.ofMinutes(5));
        assertThat(second.events()).isEqualTo(first.events());
        assertThat(second.packets()).isEqualTo(first.packets());
    }

    /** Returns the longest time until all live nodes see a crash; fails if another node is declared DOWN. */
    private static Duration slowestDetection(int size, int seeds, int crashes) {
        List<Long> times = new ArrayList<>();
        for (int seed = 1; seed <= seeds; seed++) {
            SwimFleet fleet = new SwimFleet(size, Lifeguard.ON, 0, seed);
            assertThat(fleet.disagreements()).isZero();
            SplittableRandom random = new SplittableRandom(seed);
            for (int i = 0; i < crashes; i++) {
                fleet.run(Duration.ofMillis(random.nextInt(3000)));
                int victim = random.nextInt(size / crashes) + i * (size / crashes);
                times.add(detection(fleet, victim, size - 1 - i));
            }
        }
        times.sort(null);
        report(
                "crash to DOWN seen by all: %d nodes, seeds 1-%d, %d crashes: p50 %.2f s, max %.2f s",
                size, seeds, times.size(), times.get(times.size() / 2) / 1e9, times.get(times.size() - 1) / 1e9);
        return Duration.ofNanos(times.get(times.size() - 1));
    }

    private static long detection(SwimFleet fleet, int victim, int liveNodes) {
        List<Long> seen = new ArrayList<>();
        fleet.observe((observer, member, change, now) -> {
            if (change.after().state() == Member.State.DOWN) {
                assertThat(member).isEqualTo(victim);
                seen.add(now);
            }
        });
        long crashed = fleet.now();
        fleet.crash(victim);
        fleet.run(Duration.ofSeconds(30));
        assertThat(seen).hasSize(liveNodes);
        return seen.get(seen.size() - 1) - crashed;
    }

    private static int falseDowns(int size, double loss, Duration duration, long seed) {
        SwimFleet fleet = new SwimFleet(size, Lifeguard.ON, loss, seed);
        int[] views = new int[2];
        fleet.observe((observer, member, change, now) -> {
            views[0] += change.after().state() == Member.State.SUSPECT ? 1 : 0;
            views[1] += change.after().state() == Member.State.DOWN ? 1 : 0;
        });
        long started = System.nanoTime();
        long before = fleet.events();
        fleet.run(duration);
        report(
                "loss %.0f %%: %d nodes, seed %d, %s simulated, %d events in %.0f s:"
                        + " %d suspicions seen, %d live nodes seen DOWN, largest packet %d bytes",
                100 * loss,
                size,
                seed,
                duration,
                fleet.events() - before,
                (System.nanoTime() - started) / 1e9,
                views[0],
                views[1],
                fleet.largestPacket());
        assertThat(fleet.disagreements()).isLessThan(size);
        return views[1];
    }

    private static double falseDownReduction(int size, long seed, long minPause, long maxPause, Duration duration) {
        int[] downs = new int[2];
        for (Lifeguard lifeguard : Lifeguard.values()) {
            SwimFleet fleet = new SwimFleet(size, lifeguard, 0, seed);
            Starvation starvation =
                    new Starvation(fleet, size / 5, Duration.ofMillis(minPause), Duration.ofMillis(maxPause), seed);
            starvation.run(duration);
            downs[lifeguard.isOn() ? 0 : 1] = starvation.falseDowns();
            report(
                    "starvation: %d nodes, a fifth pauses for %d-%d ms, seed %d, %s simulated, Lifeguard %s:"
                            + " %d false DOWNs (%d of nodes that were not starved), seen %d times",
                    size,
                    minPause,
                    maxPause,
                    seed,
                    duration,
                    lifeguard,
                    starvation.falseDowns(),
                    starvation.healthyDowns(),
                    starvation.observedDowns());
        }
        return (double) downs[1] / Math.max(1, downs[0]);
    }

    private static void report(String format, Object... figures) {
        System.out.println("[swim] " + String.format(Locale.ROOT, format, figures));
    }
}
