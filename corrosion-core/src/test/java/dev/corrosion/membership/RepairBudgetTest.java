package dev.corrosion.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepairBudgetTest {

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1000 * MILLI;

    private int others = 35;
    private final RepairBudget budget = new RepairBudget(
            new SwimConfig(MembershipOptions.DEFAULT, 1100), Lifeguard.ON, () -> others, new Random(1));
    private long now;

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "35, 8"})
    void falseSuspicionsSlowDownLargerClustersMore(int members, double slowdown) {
        others = members;
        IntStream.range(0, 5).forEach(i -> budget.falseSuspicion());

        assertThat(budget.slowdown()).isEqualTo(slowdown);
        pass(60 * SECOND);
        assertThat(budget.slowdown()).isOne();
    }

    @Test
    void aDistantMemberIsNoCongestion() {
        budget.acked(500 * MILLI, 300 * MILLI);

        assertThat(budget.slowdown()).isOne();
    }

    @Test
    void reconnectsToASingleMemberAtOnceDespiteEarlierDeaths() {
        IntStream.range(1, 12).forEach(this::lose);
        pass(60 * SECOND);
        lose(0);
        giveBack(0);

        assertThat(secondsUntilReconnect()).isZero();
    }

    @Test
    void theFirstOfManyMembersToReturnIsNotReconnectedAtOnce() {
        IntStream.range(0, 12).forEach(this::lose);
        giveBack(0);

        assertThat(secondsUntilReconnect()).isBetween(5, 17);
        assertThat(budget.allowsHandshake(member(0).id())).isFalse();
        assertThat(budget.allowsHandshake(member(20).id())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"80, 0, 0", "100, 5, 17", "3000, 30, 90"})
    void pausesLongerAfterASlowerHandshake(int millis, int least, int most) {
        beginToReconnect();
        pass(millis * MILLI);
        budget.heard(member(0).id());

        assertThat(budget.isDeferred(member(0).id())).isFalse();
        assertThat(secondsUntilReconnect()).isBetween(least, most);
    }

    @Test
    void probesDeferredMembersWhenTheOutageReturns() {
        beginToReconnect();
        assertThat(budget.takeUnanswered()).isEmpty();
        pass(6 * SECOND);
        assertThat(budget.takeUnanswered()).contains(member(0).id());
        assertThat(budget.takeUnanswered()).isEmpty();

        lose(0);

        assertThat(budget.allowsHandshake(member(1).id())).isTrue();
    }

    @Test
    void doesNotDeferAMemberThatHasRestartedInOrder() {
        MemberRecord old = member(0);
        budget.changed(old, old.with(Member.State.LEFT));
        budget.changed(
                old.with(Member.State.LEFT),
                new MemberRecord(old.id(), old.name(), "", old.address(), 9, 9, Member.State.ALIVE));

        assertThat(budget.deferred()).isEmpty();
    }

    private void beginToReconnect() {
        IntStream.range(0, 12).forEach(this::lose);
        IntStream.range(0, 12).forEach(this::giveBack);
        budget.reconnecting(member(0).id(), 20 * MILLI);
    }

    private int secondsUntilReconnect() {
        int seconds = 0;
        for (; seconds < 1000 && !budget.allowsReconnect(); seconds++) {
            pass(SECOND);
        }
        return seconds;
    }

    private void pass(long nanos) {
        now += nanos;
        budget.advance(now);
    }

    private void lose(int number) {
        budget.changed(member(number), member(number).with(Member.State.DOWN));
    }

    private void giveBack(int number) {
        budget.changed(member(number).with(Member.State.DOWN), member(number).with(Member.State.ALIVE, 2));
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
