package dev.corrosion.discovery.loadbalancer;

import static dev.corrosion.discovery.loadbalancer.Traffic.MILLISECOND;
import static dev.corrosion.discovery.loadbalancer.Traffic.SECOND;
import static dev.corrosion.discovery.loadbalancer.Traffic.failed;
import static dev.corrosion.discovery.loadbalancer.Traffic.share;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import dev.corrosion.discovery.loadbalancer.Traffic.Mood;
import dev.corrosion.discovery.loadbalancer.Traffic.Request;
import dev.corrosion.discovery.loadbalancer.Traffic.Result;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the chooser with round robin on random services, with the same calls. {@code -Dchooser.seeds=1..1000} runs more. */
@Tag("medium")
@Tag("nightly")
class ChooserOracleTests {

    private static final int SEEDS_IN_CI = 60;
    private static final int WORKERS = 8;

    static LongStream seeds() {
        return Seeds.upTo("chooser", SEEDS_IN_CI, 2000);
    }

    /**
     * A service with calls of one or several kinds.
     *
     * @param load the part of the workers that the calls need on average
     */
    private record Service(Traffic traffic, double perSecond, double load, String description) {

        static Service random(long seed, double maxLoad) {
            SplittableRandom random = new SplittableRandom(seed);
            int instances = pick(random, 1, 2, 2, 3, 5, 12);
            int callers = pick(random, 1, 1, 4, 30);
            int millis = pick(random, 2, 20, 200);
            int slowPercent = pick(random, 0, 0, 1, 20);
            int failingPercent = pick(random, 0, 0, 2, 30);
            int streamingPercent = pick(random, 0, 0, 0, 10);
            double perSecond = pick(random, 1, 60, 3000, 12_000) / 60.0;
            Traffic traffic = new Traffic(seed, instances, callers);
            traffic.cancels = random.nextBoolean();
            traffic.timeout = streamingPercent > 0 ? 100 * SECOND : (1000 + 100L * millis) * MILLISECOND;
            traffic.requests = number -> {
                double work = millis * (0.5 + traffic.random.nextExponential() / 2);
                work *= traffic.random.nextInt(100) < slowPercent ? 15 : 1;
                work = traffic.random.nextInt(100) < streamingPercent ? traffic.random.nextInt(30_000) : work;
                return new Request((long) (work * MILLISECOND), traffic.random.nextInt(100) < failingPercent);
            };
            double busy = perSecond * (millis * (1 + 0.14 * slowPercent) + 150.0 * streamingPercent) / 1000;
            int workers = Math.max(WORKERS, (int) Math.ceil(busy / instances / random.nextDouble(0.1, maxLoad)));
            traffic.servers.forEach(server -> server.workers(workers));
            return new Service(
                    traffic,
                    perSecond,
                    busy / instances / workers,
                    List.of(instances, callers, millis, slowPercent, failingPercent, streamingPercent, perSecond)
                            .toString());
        }

        /** Runs for 20 s, or for 100 calls if these take longer. */
        List<Result> phase() {
            return traffic.run(perSecond, Math.max(20, 100 / perSecond));
        }
    }

    private static int pick(SplittableRandom random, int... values) {
        return values[random.nextInt(values.length)];
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void isNoWorseThanRoundRobin(long seed) {
        Service adaptive = withChangingMoods(seed, false, 0);
        Traffic traffic = adaptive.traffic;
        double mostFailed = 0;
        double highestCost = 0;
        // Where round robin begins decides how many of the rare long calls meet a slow instance.
        for (int start = 0; start < 3; start++) {
            List<Result> baseline = withChangingMoods(seed, true, start).traffic.results;
            assertThat(traffic.results).hasSameSizeAs(baseline);
            mostFailed = Math.max(mostFailed, (double) failed(baseline));
            highestCost = Math.max(highestCost, cost(baseline, traffic));
        }

        double noise = 3 * Math.sqrt(mostFailed) + 0.002 * traffic.results.size();
        assertThat((double) failed(traffic.results))
                .as(adaptive.description + " at load " + adaptive.load)
                .isLessThanOrEqualTo(mostFailed + noise);
        assertThat(cost(traffic.results, traffic))
                .as(adaptive.description + " at load " + adaptive.load)
                .isLessThanOrEqualTo(highestCost * 1.05 + noise * (double) traffic.timeout / traffic.results.size());
        assertThat(traffic.callsLeftInFlight()).isZero();
    }

    /** Returns the mean latency, in which a failure counts as a timeout, since one that is fast is no gain. */
    private static double cost(List<Result> results, Traffic traffic) {
        return results.stream()
                .mapToLong(result -> result.succeeded() ? result.latency() : traffic.timeout)
                .average()
                .orElse(0);
    }

    private static Service withChangingMoods(long seed, boolean roundRobin, int start) {
        Service service = Service.random(seed, 0.7);
        service.traffic.roundRobin = roundRobin;
        service.traffic.start = start;
        SplittableRandom random = new SplittableRandom(-seed);
        List<Mood> moods = List.of(
                Mood.slow(0.3),
                Mood.slow(1.5),
                Mood.slow(3),
                Mood.slow(6),
                Mood.slow(30),
                Mood.HANGS,
                Mood.REFUSES,
                Mood.FAILS_AT_ONCE);
        for (int phase = 0; phase < 6; phase++) {
            List<Mood> before =
                    service.traffic.servers.stream().map(server -> server.mood).toList();
            do {
                for (Traffic.Server server : service.traffic.servers) {
                    Mood other = moods.get(random.nextInt(moods.size()));
                    server.mood = phase > 0 && random.nextInt(4) == 0 ? other : Mood.WELL;
                }
            } while (isOverloaded(service, before));
            service.phase();
        }
        return service;
    }

    /**
     * Returns whether the instances that answer could not take all calls. Round robin is better then, since the calls
     * that it loses to a dead instance do not overload the others.
     *
     * @param before the moods of the last phase, since an instance that was very slow still works off its queue
     */
    private static boolean isOverloaded(Service service, List<Mood> before) {
        List<Traffic.Server> servers = service.traffic.servers;
        double capacity = servers.stream()
                .filter(server -> server.mood.outcome() == Chooser.Outcome.SUCCESS)
                .mapToDouble(server -> {
                    double earlier = before.get(server.instance.getPort()).slowdown();
                    return Math.min(1, 1 / Math.max(server.mood.slowdown(), earlier > 3 ? earlier : 1));
                })
                .sum();
        return servers.size() > 1 && service.load * servers.size() > 0.9 * capacity;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void equalInstancesGetEqualSharesAndStayInUse(long seed) {
        Service service = Service.random(seed, 0.2);
        Traffic traffic = service.traffic;

        for (int phase = 0; phase < 4; phase++) {
            service.phase();
        }

        // With thousands of seeds, a series of bad calls that is as rare as that of an outlier does occur.
        assertThat(traffic.ejections).as(service.description).hasSizeLessThanOrEqualTo(seed <= SEEDS_IN_CI ? 0 : 1);
        int instances = traffic.servers.size();
        double incompleteRounds = (double) traffic.callers.size() / traffic.results.size();
        for (int i = 0; i < instances; i++) {
            assertThat(share(traffic.results, i))
                    .as(service.description)
                    .isCloseTo(
                            1.0 / instances,
                            within((0.03 + 2 / Math.sqrt(traffic.results.size())) / instances + 2 * incompleteRounds));
        }
    }

    /** Many callers that avoid one instance at once must not overload the others, and all come back at once. */
    @ParameterizedTest
    @MethodSource("seeds")
    void sharesSettleIfOneInstanceStaysSlower(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int instances = pick(random, 3, 4, 5); // of two instances, neither counts as slower
        int callers = pick(random, 1, 10, 50);
        double slowdown = pick(random, 15, 20, 30, 40, 60, 100) / 10.0;
        double load = random.nextDouble(0.2, 0.8);
        int workers = 2;
        long millis = 20;
        Traffic traffic = new Traffic(seed, instances, callers);
        traffic.servers.forEach(server -> server.workers(workers));
        traffic.requests = number ->
                new Request((long) (millis * MILLISECOND * (0.5 + traffic.random.nextExponential() / 2)), false);
        double perSecond = load * (instances - 1 + 1 / slowdown) * workers * 1000 / millis;
        traffic.run(perSecond, 10);
        traffic.servers.get(0).mood = Mood.slow(slowdown);
        traffic.run(perSecond, 30);

        double steps = 0;
        double last = share(traffic.run(perSecond, 5), 0);
        for (int window = 0; window < 12; window++) {
            double next = share(traffic.run(perSecond, 5), 0);
            steps += Math.abs(next - last) * instances / 12;
            last = next;
        }

        assertThat(steps)
                .as(
                        "mean change in 5 s, as part of an equal share, with %s",
                        List.of(instances, callers, slowdown, load))
                .isLessThan(Tier.choose(0.25, 0.3));
    }
}
