package dev.corrosion.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.membership.SwimEffect.MemberChanged;
import dev.corrosion.membership.SwimEffect.Send;
import dev.corrosion.membership.SwimEffect.StartTimer;
import dev.corrosion.membership.SwimEffect.StreamPing;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests one SWIM state machine step by step; the test plays all other members. */
class LifeguardTest {

    private static final SwimConfig CONFIG = new SwimConfig(MembershipOptions.DEFAULT, 1100);
    private static final long MILLI = 1_000_000;

    private final MemberRecord self = member(0);
    private long roundTrip = MILLI;
    private final Swim swim = new Swim(CONFIG, self, to -> roundTrip, new Random(1));
    private final List<SwimEffect> effects = new ArrayList<>();
    private long now;

    @Test
    void suspectsOnlyAfterIndirectAndStreamPings() {
        join(10);
        SwimPacket.Ping ping = probe();
        List<Integer> helpers = new ArrayList<>();
        List<Integer> streams = new ArrayList<>();
        for (int attempt = 2; attempt <= 4; attempt++) {
            timeout(ping);
            helpers.add(sent(SwimPacket.PingRequest.class).size());
            streams.add(of(StreamPing.class).size());
            assertThat(of(MemberChanged.class)).isEmpty();
        }

        timeout(ping);

        assertThat(helpers).containsExactly(3, 8, 8);
        assertThat(streams).containsExactly(1, 0, 0);
        assertThat(changed()).containsExactly(member(1).with(Member.State.SUSPECT));
    }

    @Test
    void acceptsAckOnStreamAfterTimeout() {
        join(10);
        SwimPacket.Ping ping = probe();
        timeout(ping);
        receive(of(ping.target()), new SwimPacket.Ack(ping.probe(), ping.target()));
        timeout(ping);

        assertThat(effects).isEmpty();
    }

    @Test
    void checksTheLinkAtTheThirdAttemptAndPingsOnTheNewOne() {
        join(10);
        SwimPacket.Ping ping = probe();
        timeout(ping);
        assertThat(of(SwimEffect.CheckLink.class)).isEmpty();

        timeout(ping);
        assertThat(of(SwimEffect.CheckLink.class))
                .containsExactly(new SwimEffect.CheckLink(member(1).address()));

        on(new SwimEvent.Linked(ping.target()));
        receive(member(1), new SwimPacket.Ack(sent(SwimPacket.Ping.class).get(0).probe(), ping.target()));
        timeout(ping);
        assertThat(effects).isEmpty();
    }

    @Test
    void checksTheLinkIfOnlyAHelperReachesTheMember() {
        join(10);
        SwimPacket.Ping ping = probe();
        timeout(ping);

        receive(member(2), new SwimPacket.Ack(ping.probe(), ping.target()));

        assertThat(of(SwimEffect.CheckLink.class))
                .containsExactly(new SwimEffect.CheckLink(member(1).address()));
    }

    @Test
    void checksNoLinkWhileTheBudgetIsExhausted() {
        join(10);
        SwimPacket.Ping late = probe();
        now += 3000 * MILLI;
        receive(member(1), new SwimPacket.Ack(late.probe(), late.target()));

        SwimPacket.Ping ping = probe();
        for (int attempt = 2; attempt <= 4; attempt++) {
            timeout(ping);
            assertThat(sent(SwimPacket.Ping.class)).hasSize(1);
            assertThat(of(SwimEffect.CheckLink.class)).isEmpty();
        }
    }

    @Test
    void sendsNackAndForwardsLateAckAsRelay() {
        join(10);
        receive(
                member(1),
                new SwimPacket.PingRequest(77, member(2).id(), member(2).address()));
        SwimPacket.Ping ping = sent(SwimPacket.Ping.class).get(0);
        StartTimer timer = timer(SwimTimer.RelayTimeout.class);
        assertThat(timer.delay()).isLessThan(Duration.ofNanos(CONFIG.probeTimeoutNanos(roundTrip)));
        fire(timer);
        assertThat(sent(SwimPacket.Nack.class))
                .containsExactly(new SwimPacket.Nack(77, member(2).id()));
        receive(member(2), new SwimPacket.Ack(ping.probe(), member(2).id()));
        assertThat(sent(SwimPacket.Ack.class))
                .containsExactly(new SwimPacket.Ack(77, member(2).id()));
    }

    @ParameterizedTest(name = "{0} nacks")
    @CsvSource({"0, 0", "3, 1", "4, 4"})
    void namesItsHelpersAsAccusersOnlyIfHalfOfThemAnswer(int nacks, int accusers) {
        join(10);
        SwimPacket.Ping ping = probe();
        IntStream.range(0, 3).forEach(attempt -> timeout(ping));
        IntStream.range(0, nacks)
                .forEach(helper -> receive(member(2 + helper), new SwimPacket.Nack(ping.probe(), ping.target())));
        timeout(ping);

        on(new SwimEvent.Leave()); // sends the waiting rumors

        assertThat(of(Send.class).stream()
                        .flatMap(send -> send.packet().gossip().stream())
                        .filter(rumor -> rumor.accuser() != null)
                        .distinct())
                .hasSize(accusers);
    }

    @Test
    void givesDistantMembersMoreTime() {
        join(10);
        roundTrip = 200 * MILLI;

        firePeriod();

        assertThat(timer(SwimTimer.ProbeTimeout.class).delay()).isEqualTo(Duration.ofMillis((50 + 3 * 200) / 2));
    }

    @Test
    void showsSuspectAndProbesAllNeighboursAtTheSecondAccuser() {
        join(10);
        accuse(member(1), member(2).id());
        accuse(member(1), member(2).id());
        assertThat(of(member(1).id())).isEqualTo(member(1));

        accuse(member(1), member(3).id());

        assertThat(changed()).containsExactly(member(1).with(Member.State.SUSPECT));
        assertThat(sent(SwimPacket.Ping.class))
                .as("all but the suspect and the sender")
                .hasSize(7);
    }

    @Test
    void probesMemberThatAnotherViewListsAsDownInsteadOfBelievingIt() {
        join(10);
        on(new SwimEvent.ViewReceived(
                new PushPull(member(2), 0, List.of(member(1).with(Member.State.DOWN)))));

        while (sent(SwimPacket.Ping.class).isEmpty()) {
            assertThat(changed()).isEmpty();
            fire(timer(SwimTimer.Suspicion.class));
        }

        assertThat(now).isEqualTo(CONFIG.suspicionNanos(10));
        assertThat(sent(SwimPacket.Ping.class))
                .extracting(SwimPacket.Ping::target)
                .containsExactly(member(1).id());
    }

    @Test
    void givesMoreTimeAfterRecentRefutation() {
        join(10);
        accuse(member(1), member(2).id());
        accuse(member(1), member(3).id());
        receiveRumor(new Rumor(member(1).with(Member.State.ALIVE, 2)));
        MemberRecord again = member(1).with(Member.State.ALIVE, 2);
        accuse(again, member(2).id());
        assertThat(timer(SwimTimer.Suspicion.class).delay()).isEqualTo(Duration.ofNanos(2 * CONFIG.suspicionNanos(10)));
    }

    @Test
    void doesNotTreatRegionChangeAsRefutation() {
        join(10);
        MemberRecord moved = member(1).in("~a", 2);
        receiveRumor(new Rumor(moved));
        accuse(moved, member(2).id());
        assertThat(timer(SwimTimer.Suspicion.class).delay()).isEqualTo(Duration.ofNanos(CONFIG.suspicionNanos(10)));
    }

    @Test
    void tellsSuspectInPing() {
        join(10);
        accuse(member(1), member(2).id());
        for (int i = 0; i < 2 * 9; i++) {
            SwimPacket.Ping ping = probe();
            if (ping.target().equals(member(1).id())) {
                assertThat(of(Send.class).get(0).packet().gossip().get(0).member())
                        .isEqualTo(member(1).with(Member.State.SUSPECT));
                return;
            }
            receive(of(ping.target()), new SwimPacket.Ack(ping.probe(), ping.target()));
        }
        throw new AssertionError("the suspect was not probed in two rounds");
    }

    @Test
    void refutesWithHigherIncarnation() {
        join(10);
        accuse(self, member(2).id());
        assertThat(swim.self().incarnation()).isEqualTo(2);
        assertThat(of(SwimEffect.SelfChanged.class)).hasSize(1);
        firePeriod();
        assertThat(of(Send.class))
                .isNotEmpty()
                .allSatisfy(send -> assertThat(send.packet().from()).isEqualTo(swim.self()));
    }

    @Test
    void asksOneHelperWhileAcksAreLate() {
        join(10);
        SwimPacket.Ping late = probe();
        now += roundTrip + 600 * MILLI;
        receive(member(1), new SwimPacket.Ack(late.probe(), late.target()));
        assertThat(swim.healthMultiplier()).isEqualTo(3);

        SwimPacket.Ping ping = probe();
        assertThat(timer(SwimTimer.ProbeTimeout.class).delay()).isGreaterThan(Duration.ofMillis(400));
        timeout(ping);
        assertThat(sent(SwimPacket.PingRequest.class)).hasSize(1);

        for (int period = 0; period < 3; period++) {
            receive(member(1), new SwimPacket.Ack(ping.probe(), ping.target()));
            ping = probe();
        }
        timeout(ping);
        assertThat(sent(SwimPacket.PingRequest.class)).hasSize(3);
    }

    @Test
    void doesNotTakeALostPingForALateAck() {
        join(10);
        probe();
        IntStream.range(0, 3).forEach(attempt -> fire(timer(SwimTimer.ProbeTimeout.class)));
        SwimPacket.Ping last = sent(SwimPacket.Ping.class).get(0);

        receive(member(1), new SwimPacket.Ack(last.probe(), last.target()));

        assertThat(of(SwimEffect.CancelTimer.class)).hasSize(1);
        assertThat(swim.healthMultiplier()).isOne();
    }

    @Test
    void suspectsNobodyAfterItsOwnPause() {
        join(10);
        SwimPacket.Ping ping = probe();
        IntStream.range(0, 3).forEach(attempt -> timeout(ping));

        now += 5_000 * MILLI;
        fire(timer(SwimTimer.ProbeTimeout.class));
        assertThat(changed()).isEmpty();

        fire(timer(SwimTimer.ProbeTimeout.class));
        assertThat(changed()).containsExactly(member(1).with(Member.State.SUSPECT));
    }

    @Test
    void waitsAfterItsOwnPauseBeforeDeclaringDown() {
        join(10);
        accuse(member(1), member(2).id());
        StartTimer suspicion = timer(SwimTimer.Suspicion.class);
        accuse(member(1), member(3).id());
        now += 5_000 * MILLI;
        fire(suspicion);
        assertThat(of(MemberChanged.class)).isEmpty();
        fire(timer(SwimTimer.Suspicion.class));
        assertThat(of(MemberChanged.class))
                .singleElement()
                .satisfies(change -> assertThat(change.after().state()).isEqualTo(Member.State.DOWN));
    }

    @Test
    void exchangesNoRecordsBetweenEqualViews() {
        join(10);
        fire(timer(SwimTimer.ViewSettled.class));
        Swim other = new Swim(CONFIG, member(1), to -> roundTrip, new Random(2));
        other.on(new SwimEvent.Start(List.of()), now);
        List<MemberRecord> all =
                Stream.concat(Stream.of(self), swim.members().stream()).toList();
        other.on(new SwimEvent.ViewReceived(new PushPull(self, 0, all)), now);
        on(new SwimEvent.TimerFired(new SwimTimer.PushPullPeriod()));
        PushPull question = of(SwimEffect.Exchange.class).get(0).view();
        assertThat(question.members()).isEmpty();
        assertThat(answer(other, question).members()).isEmpty();
        accuse(member(3), member(2).id());
        on(new SwimEvent.TimerFired(new SwimTimer.PushPullPeriod()));
        PushPull answer = answer(other, of(SwimEffect.Exchange.class).get(0).view());
        assertThat(answer.members()).hasSize(9);
        on(new SwimEvent.ViewReceived(answer));
        assertThat(of(SwimEffect.Exchange.class).get(0).view().members())
                .contains(member(3).with(Member.State.SUSPECT));
    }

    private static PushPull answer(Swim asked, PushPull question) {
        return asked.on(new SwimEvent.ViewRequested(question), 0).stream()
                .filter(SwimEffect.Answer.class::isInstance)
                .map(effect -> (PushPull) ((SwimEffect.Answer) effect).message())
                .findFirst()
                .orElseThrow();
    }

    private List<MemberRecord> changed() {
        return of(MemberChanged.class).stream().map(MemberChanged::after).toList();
    }

    private StartTimer lastPeriod = new StartTimer(new SwimTimer.ProbePeriod(), Duration.ZERO);
    private long lastPeriodAt;

    private void join(int size) {
        on(new SwimEvent.Start(List.of()));
        rememberPeriod();
        List<MemberRecord> others = new ArrayList<>();
        for (int i = 1; i < size; i++) {
            others.add(member(i));
        }
        on(new SwimEvent.ViewReceived(new PushPull(member(1), 0, others)));
    }

    /** Starts the next probe and returns its ping. */
    private SwimPacket.Ping probe() {
        firePeriod();
        return sent(SwimPacket.Ping.class).get(0);
    }

    private void firePeriod() {
        now = Math.max(now, lastPeriodAt + lastPeriod.delay().toNanos());
        on(new SwimEvent.TimerFired(lastPeriod.timer()));
        rememberPeriod();
    }

    private void rememberPeriod() {
        lastPeriod = timer(SwimTimer.ProbePeriod.class);
        lastPeriodAt = now;
    }

    private void timeout(SwimPacket.Ping ping) {
        on(new SwimEvent.TimerFired(new SwimTimer.ProbeTimeout(ping.target(), ping.probe())));
    }

    private void fire(StartTimer timer) {
        now += timer.delay().toNanos();
        on(new SwimEvent.TimerFired(timer.timer()));
    }

    private void accuse(MemberRecord suspect, ActorId accuser) {
        receiveRumor(new Rumor(suspect.with(Member.State.SUSPECT), accuser));
    }

    private void receiveRumor(Rumor rumor) {
        on(new SwimEvent.PacketReceived(new SwimPacket(member(9), new SwimPacket.Gossip(), List.of(rumor))));
    }

    private void receive(MemberRecord from, SwimPacket.Body body) {
        on(new SwimEvent.PacketReceived(new SwimPacket(from, body, List.of())));
    }

    private void on(SwimEvent event) {
        effects.clear();
        effects.addAll(swim.on(event, now));
    }

    private <T extends SwimEffect> List<T> of(Class<T> type) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private <T extends SwimPacket.Body> List<T> sent(Class<T> type) {
        return of(Send.class).stream()
                .map(send -> send.packet().body())
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private StartTimer timer(Class<? extends SwimTimer> type) {
        return of(StartTimer.class).stream()
                .filter(timer -> type.isInstance(timer.timer()))
                .findFirst()
                .orElseThrow();
    }

    private MemberRecord of(ActorId id) {
        return swim.members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private static MemberRecord member(int number) {
        return new MemberRecord(
                new ActorId(new UUID(0, number)),
                "n" + number,
                "",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1000 + number),
                1,
                1,
                Member.State.ALIVE);
    }
}
