package dev.corrosion.discovery.loadbalancer;

import static dev.corrosion.discovery.loadbalancer.Traffic.MILLISECOND;
import static dev.corrosion.discovery.loadbalancer.Traffic.failed;
import static dev.corrosion.discovery.loadbalancer.Traffic.share;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.discovery.loadbalancer.Traffic.Mood;
import dev.corrosion.discovery.loadbalancer.Traffic.Request;
import dev.corrosion.discovery.loadbalancer.Traffic.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.ServiceInstance;

/** The rules of the chooser, each with one caller. */
class ChooserTests {

    /** Returns a service that has had 100 calls a second, which take 10 ms. */
    private static Traffic warm(int instances) {
        Traffic traffic = new Traffic(instances, instances, 1);
        traffic.evenlySpaced = true;
        traffic.run(100, 5);
        return traffic;
    }

    /** Returns a caller in zone a. Each instance is given as its zone and weight, as in {@code a1}. */
    private static Traffic zones(String instances) {
        Traffic traffic = new Traffic(1, 0, 0);
        for (String instance : instances.split(" ", -1)) {
            traffic.add(Map.of("zone", instance.substring(0, 1), "weight", instance.substring(1)));
        }
        traffic.addCaller("A");
        traffic.evenlySpaced = true;
        return traffic;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 100})
    void equalInstancesTakeTurnsInFixedOrder(int instances) {
        Traffic traffic = new Traffic(1, instances, 1);
        traffic.requests = number -> Request.of(traffic.random.nextInt(5, 30));

        List<Integer> order =
                traffic.run(100, 20).stream().map(Result::instance).toList();

        assertThat(order.subList(0, instances)).doesNotHaveDuplicates();
        assertThat(order.subList(instances, order.size())).isEqualTo(order.subList(0, order.size() - instances));
    }

    @ParameterizedTest
    @CsvSource({"0, 8", "200, 7", "1000000, 7"})
    void oneBadInstanceOfFiveCostsFewCalls(double slowdown, int lost) {
        for (boolean cancels : List.of(false, true)) {
            Traffic traffic = warm(5);
            traffic.cancels = cancels;
            traffic.timeout = cancels ? Traffic.SECOND : 60 * Traffic.SECOND;
            traffic.servers.get(0).mood = slowdown == 0 ? Mood.FAILS_AT_ONCE : Mood.slow(slowdown);

            assertThat(traffic.run(100, 20))
                    .filteredOn(result -> result.instance() == 0)
                    .hasSizeBetween(4, lost);
            assertThat(traffic.state(0)).isEqualTo("ejected");
            assertThat(traffic.ejections).containsExactly(0);
        }
    }

    @Test
    void recoveredInstanceHasItsShareWithin15Seconds() {
        for (Mood mood : List.of(Mood.FAILS_AT_ONCE, Mood.HANGS, Mood.slow(5))) {
            for (int sick = 4; sick < 25; sick++) {
                Traffic traffic = warm(5);
                traffic.timeout = 3600 * Traffic.SECOND; // its calls stay in flight
                traffic.servers.get(0).mood = mood;
                assertThat(share(traffic.run(100, sick), 0)).isLessThan(0.18);

                traffic.servers.get(0).mood = Mood.WELL;
                traffic.run(100, 14);

                assertThat(share(traffic.run(100, 1), 0))
                        .as("%s, %d s", mood, sick)
                        .isCloseTo(0.2, within(0.011));
            }
        }
    }

    @Test
    void findsHangingInstanceIfCallerCancelsBeforeCallsAreLate() {
        Traffic traffic = new Traffic(1, 3, 1);
        traffic.requests = number -> Request.of(400);
        traffic.cancels = true;
        traffic.run(10, 30);

        traffic.servers.get(0).mood = Mood.HANGS;

        assertThat(failed(traffic.run(10, 30))).isLessThan(15);
    }

    @Test
    void shortPauseIsNoEjection() {
        Traffic traffic = warm(5);
        traffic.servers.get(0).mood = Mood.slow(40);
        traffic.run(100, 0.35);
        assertThat(traffic.state(0)).isEqualTo("slow");

        traffic.servers.get(0).mood = Mood.WELL;
        traffic.run(100, 0.5);

        assertThat(share(traffic.run(100, 1), 0)).isCloseTo(0.2, within(0.011));
        assertThat(traffic.ejections).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void allStayInUseIfAllFailOrHang(int instances) {
        for (Mood mood : List.of(Mood.FAILS_AT_ONCE, Mood.HANGS)) {
            Traffic traffic = warm(instances);
            traffic.servers.get(0).mood = mood;
            traffic.run(100, 10);
            traffic.servers.forEach(server -> server.mood = mood);
            traffic.run(100, 1);

            List<Result> results = traffic.run(100, 10);

            for (int i = 0; i < instances; i++) {
                assertThat(share(results, i)).isGreaterThan(0.7 / instances);
            }
        }
    }

    @Test
    void ejectsAtMostHalf() {
        Traffic traffic = warm(5);
        IntStream.range(0, 3).forEach(i -> traffic.servers.get(i).mood = Mood.FAILS_AT_ONCE);

        traffic.run(100, 30);

        assertThat(traffic.ejections).hasSize(2);
    }

    @Test
    void usesEjectedInstanceIfNoOtherIsLeft() {
        Traffic traffic = warm(2);
        traffic.servers.get(0).mood = Mood.FAILS_AT_ONCE;
        traffic.run(100, 7);
        traffic.servers.get(0).mood = Mood.WELL;

        traffic.list(0);

        assertThat(traffic.state(0)).isEqualTo("probing");
        assertThat(failed(traffic.run(100, 1))).isZero();
    }

    @Test
    void turnsToEjectedInstanceIfTheOtherFails() {
        Traffic traffic = warm(2);
        traffic.servers.get(0).mood = Mood.FAILS_AT_ONCE;
        traffic.run(100, 7);

        traffic.servers.get(0).mood = Mood.WELL;
        traffic.servers.get(1).mood = Mood.FAILS_AT_ONCE;

        assertThat(failed(traffic.run(100, 5))).isLessThan(60);
    }

    /** Without a precaution, the calls of such an endpoint would all go to the same instances. */
    @ParameterizedTest
    @CsvSource({"2, 1, 2", "5, 1, 5", "5, 2, 5", "4, 1, 2", "3, 1, 3", "3, 50, 400", "2, 9, 10"})
    void endpointThatIsBadEverywhereEjectsNone(int instances, int bad, int period) {
        for (Request request : List.of(new Request(MILLISECOND, true), Request.of(800))) {
            Traffic traffic = warm(instances);
            traffic.requests = number -> number % period < bad ? request : Request.of(10);

            List<Result> results = traffic.run(100, 60);

            assertThat(traffic.ejections).isEmpty();
            for (int i = 0; i < instances; i++) {
                assertThat(share(results, i)).isCloseTo(1.0 / instances, within(0.02));
            }
        }
    }

    @Test
    void findsBadInstanceAmongBadEndpoints() {
        Traffic traffic = warm(5);
        traffic.requests = number -> new Request(10 * MILLISECOND, traffic.random.nextInt(5) == 0);
        traffic.run(100, 20);

        traffic.servers.get(3).mood = Mood.FAILS_AT_ONCE;

        assertThat(share(traffic.run(100, 20), 3)).isLessThan(0.015);
    }

    @Test
    void instanceThatRejectsAtOnceIsNeitherEjectedNorPreferred() {
        Traffic traffic = new Traffic(1, 2, 1);
        traffic.requests = number -> Request.of(500);
        traffic.servers.get(0).mood = Mood.REJECTS_AT_ONCE;

        assertThat(share(traffic.run(100, 30), 0)).isCloseTo(0.5, within(0.01));
        assertThat(traffic.ejections).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 500", "3, 500", "5, 500", "2, 5000", "3, 5000", "2, 30"})
    void instanceThatAnswersAtOnceGetsNoMoreThanItsTurn(int instances, int millis) {
        for (double perSecond : List.of(2.0, 100.0)) {
            Traffic traffic = new Traffic(1, instances, 1);
            traffic.timeout = 60 * Traffic.SECOND;
            traffic.requests = number -> Request.of(millis);
            traffic.servers.get(0).mood = Mood.FAST_AND_WRONG;

            assertThat(share(traffic.run(perSecond, 100), 0)).isCloseTo(1.0 / instances, within(0.01));
            assertThat(traffic.ejections).isEmpty();
        }
    }

    /** The database of the service slows down, and some instances answer from a fallback. */
    @ParameterizedTest
    @CsvSource({"2, 1, 1.5", "3, 1, 1.05", "4, 2, 1.5", "5, 2, 1.05", "5, 3, 1.5", "3, 2, 1.5", "6, 4, 1.5"})
    void latencyAloneGivesNoInstanceMoreThanOneAndAHalfShares(int instances, int fast, double shares) {
        for (int slowdown : List.of(3, 10, 50)) {
            Traffic traffic = warm(instances);
            IntStream.range(fast, instances).forEach(i -> traffic.servers.get(i).mood = Mood.slow(slowdown));

            assertThat(share(traffic.run(100, 30), 0)).as("%d times", slowdown).isLessThan(shares / instances + 0.002);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void instanceThatBeginsToAnswerAtOnceGetsNoMoreThanItsTurn(int instances) {
        Traffic traffic = new Traffic(1, instances, 1);
        traffic.timeout = 60 * Traffic.SECOND;
        traffic.requests = number -> Request.of(traffic.random.nextInt(10) == 0 ? 3000 : 200);
        traffic.run(20, 20);

        traffic.servers.get(0).mood = Mood.FAST_AND_WRONG;

        assertThat(share(traffic.run(20, 200), 0)).isCloseTo(1.0 / instances, within(0.02));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100})
    void oneOfTwoThatSuddenlySlowsDownKeepsAQuarterOfTheCalls(int perSecond) {
        Traffic traffic = warm(2);
        traffic.timeout = 5 * Traffic.SECOND;
        traffic.servers.get(0).mood = Mood.slow(100);
        traffic.run(perSecond, 10);
        assertThat(share(traffic.run(perSecond, 60), 0)).isCloseTo(0.25, within(0.01));

        traffic.servers.get(0).mood = Mood.WELL;
        traffic.run(perSecond, 14);

        assertThat(share(traffic.run(perSecond, 10), 0)).isCloseTo(0.5, within(0.02));
    }

    @Test
    void slowerInstanceGetsFewerCalls() {
        Traffic traffic = new Traffic(1, 3, 1);
        traffic.requests = number -> Request.of(traffic.random.nextInt(80, 120));
        traffic.run(100, 5);

        traffic.servers.get(0).mood = Mood.slow(3);
        traffic.run(100, 5);

        assertThat(share(traffic.run(100, 10), 0)).isLessThan(0.08);
        assertThat(traffic.state(0)).isEqualTo("slow");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void oneRefusedConnectionTakesInstanceOutUntilItsPortIsOpen(int dead) {
        Traffic traffic = warm(5);
        IntStream.range(0, dead).forEach(i -> traffic.servers.get(i).mood = Mood.REFUSES);
        assertThat(failed(traffic.run(100, 25))).isEqualTo(dead);
        assertThat(traffic.ejections).hasSize(dead);

        traffic.servers.get(0).mood = Mood.WELL;
        traffic.run(100, 7);

        assertThat(traffic.state(0)).isEqualTo("active");
    }

    @Test
    void allGetCallsWhileAllRefuseAndSoonAfterwards() {
        Traffic traffic = warm(3);
        traffic.servers.forEach(server -> server.mood = Mood.REFUSES);
        assertThat(share(traffic.run(100, 20), 0)).isCloseTo(1 / 3.0, within(0.01));

        traffic.servers.forEach(server -> server.mood = Mood.WELL);
        traffic.run(100, 7);

        assertThat(share(traffic.run(100, 1), 0)).isCloseTo(1 / 3.0, within(0.011));
    }

    @Test
    void refusalByAnotherHostEjectsNoInstance() {
        Traffic traffic = warm(4);
        traffic.servers.forEach(server -> server.mood = Mood.REDIRECTS_TO_DEAD_HOST);

        assertThat(share(traffic.run(100, 20), 0)).isCloseTo(0.25, within(0.01));
        assertThat(traffic.ejections).isEmpty();
        assertThat(traffic.portChecks).isBetween(4, 4 * 20);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.01, 0.1, 7})
    void stickySessionsLeaveCanaryItsShareOfNewOnes(double secondsBetweenSessions) {
        Traffic traffic = zones("a19 a19 a19 a3");
        List<Result> first = new ArrayList<>();
        for (int session = 0; session < 1000; session++) {
            traffic.list(
                    first.isEmpty()
                            ? 3
                            : first.get(traffic.random.nextInt(session)).instance());
            traffic.run(5 / secondsBetweenSessions, secondsBetweenSessions);
            traffic.list(0, 1, 2, 3);
            first.addAll(traffic.run(100, 0.01));
        }

        assertThat(share(first, 3)).isCloseTo(0.05, within(0.002));
    }

    @Test
    void instancesOfOneHintAreComparedOnlyWithEachOther() {
        Traffic traffic = warm(6);
        traffic.servers.get(0).mood = Mood.slow(30);
        traffic.servers.get(1).mood = Mood.slow(30);
        List<Result> slow = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            traffic.list(0, 1);
            slow.addAll(traffic.run(100, 0.01));
            traffic.list(2, 3, 4, 5);
            traffic.run(100, 0.05);
        }

        assertThat(share(slow, 0)).isCloseTo(0.5, within(0.02));
        assertThat(traffic.ejections).isEmpty();
    }

    @Test
    void ejectionOutlastsListsWithoutTheInstanceButNotItsRegistration() {
        Traffic traffic = warm(3);
        traffic.servers.get(0).mood = Mood.REFUSES;
        traffic.run(100, 1);
        traffic.list(1);
        traffic.run(100, 10);
        traffic.list(0, 1, 2);
        assertThat(traffic.state(0)).isEqualTo("ejected");

        traffic.register(1, 2);
        traffic.run(100, 1);
        traffic.register(0, 1, 2);

        assertThat(traffic.state(0)).isEqualTo("warming");
    }

    @Test
    void newInstanceGetsItsShareGradually() {
        Traffic traffic = warm(4);

        traffic.add(Map.of());

        assertThat(share(traffic.run(100, 2), 4)).isBetween(0.01, 0.05);
        assertThat(traffic.state(4)).isEqualTo("warming");
        assertThat(share(traffic.run(100, 8), 4)).isBetween(0.08, 0.17);
        assertThat(share(traffic.run(100, 1), 4)).isCloseTo(0.2, within(0.011));
    }

    @ParameterizedTest
    @CsvSource({
        "a3 a1 a0,          0.75 0.25 0",
        "a0 a0,             0.5 0.5",
        "a1 ax a-1 a,       0.25 0.25 0.25 0.25",
        "a3 a1 b2 b2,       0.75 0.25 0 0",
        "a1 b1 b1,          1 0 0",
        "a1 b1 b1 b1,       0.75 0.083 0.083 0.083",
        "a1 b9 b10,         0.15 0.403 0.447",
        "b1 c3,             0.25 0.75",
        "a0 b1,             0 1",
        "a1000000 a1,       1 0"
    })
    void sharesFollowWeightsAndZones(String instances, String shares) {
        List<Result> results = zones(instances).run(100, 20);

        String[] expected = shares.split(" ", -1);
        for (int i = 0; i < expected.length; i++) {
            assertThat(share(results, i)).isCloseTo(Double.parseDouble(expected[i]), within(0.002));
        }
    }

    @Test
    void canaryKeepsItsShareWhileOtherInstancesAreEjected() {
        Traffic traffic = new Traffic(1, 0, 1);
        IntStream.range(0, 3)
                .forEach(i -> traffic.add(Map.of("weight", "19", Shares.METADATA, Shares.REST.sentence())));
        traffic.add(Map.of("weight", "3", Shares.METADATA, "Given 5% of the calls"));
        assertThat(share(traffic.run(100, 10), 3)).isCloseTo(0.05, within(0.002));

        traffic.servers.get(0).mood = Mood.FAILS_AT_ONCE;
        traffic.servers.get(1).mood = Mood.FAILS_AT_ONCE;

        assertThat(share(traffic.run(100, 20), 3)).isCloseTo(0.05, within(0.005));
        assertThat(traffic.ejections).hasSize(2);
    }

    @Test
    void leavesItsZoneWhileTheOnlyInstanceThereIsBad() {
        for (Mood mood : List.of(Mood.FAILS_AT_ONCE, Mood.HANGS)) {
            Traffic traffic = zones("a1 b1");
            traffic.run(100, 5);

            traffic.servers.get(0).mood = mood;
            assertThat(failed(traffic.run(100, 20))).isLessThan(50);
            traffic.servers.get(0).mood = Mood.WELL;
            traffic.run(100, 14);

            assertThat(share(traffic.run(100, 1), 0)).isOne();
            assertThat(traffic.state(1)).isEqualTo("unused");
        }
    }

    @Test
    void listsThatDependOnTheRequestAreEachServedInTurn() {
        Traffic traffic = new Traffic(1, 4, 1);
        traffic.evenlySpaced = true;
        for (int i = 0; i < 200; i++) {
            traffic.list(0, 1);
            traffic.run(100, 0.09);
            traffic.list(2, 3);
            traffic.run(100, 0.01);
        }

        assertThat(share(traffic.results, 0)).isCloseTo(0.45, within(0.005));
        assertThat(share(traffic.results, 2)).isCloseTo(0.05, within(0.005));
    }

    @Test
    void repeatedInstancesOfSupplierReplaceRegisteredWeights() {
        Traffic traffic = zones("a1 a5");
        traffic.list(0, 1, 0, 0);

        assertThat(share(traffic.run(100, 4), 0)).isCloseTo(0.75, within(0.01));
    }

    @Test
    void retryAvoidsTriedAndFailingInstances() {
        Traffic traffic = warm(4);
        traffic.servers.get(1).mood = Mood.FAILS_AT_ONCE;
        traffic.run(100, 0.05);
        Chooser chooser = traffic.callers.get(0);
        List<ServiceInstance> all =
                traffic.servers.stream().map(server -> server.instance).toList();

        Set<ServiceInstance> chosen = new HashSet<>();
        for (int i = 0; i < 50; i++) {
            chosen.add(chooser.chooseOther(all.get(0), 0));
        }

        assertThat(chosen).containsExactlyInAnyOrder(all.get(2), all.get(3));
        chooser.update(all, all.subList(0, 1), 5050 * MILLISECOND);
        assertThat(chooser.chooseOther(all.get(0), 0)).isNull();
    }

    @Test
    @Tag("benchmark")
    void choosingAmongThousandInstancesTakesLessThanTwoMicroseconds() {
        List<ServiceInstance> instances = new ArrayList<>();
        new Traffic(1, 1000, 0).servers.forEach(server -> instances.add(server.instance));
        Chooser chooser = new Chooser(null, new SplittableRandom(1), state -> {}, state -> {});
        long origin = System.nanoTime();
        long calls = 2_000_000;
        long nanos = 0;
        for (int round = 0; round < 3; round++) {
            long start = System.nanoTime();
            for (int i = 0; i < calls; i++) {
                long now = System.nanoTime() - origin;
                chooser.update(instances, instances, now);
                ServiceInstance chosen = Objects.requireNonNull(chooser.choose(now));
                chooser.end(Objects.requireNonNull(chooser.start(chosen, now)), Chooser.Outcome.SUCCESS, now);
            }
            nanos = (System.nanoTime() - start) / calls;
        }

        System.out.println("Choosing among 1000 instances and recording the result: " + nanos + " ns");
        assertThat(nanos).isLessThan(2000);
    }
}
