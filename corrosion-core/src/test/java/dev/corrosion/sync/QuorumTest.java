package dev.corrosion.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member.State;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumTest {
    private final Quorum quorum = new Quorum();

    private static ActorId member(int number) {
        return new ActorId(new UUID(0, number));
    }

    private void set(State state, int from, int to) {
        IntStream.rangeClosed(from, to).forEach(i -> quorum.changed(member(i), state));
    }

    private void hear(int from, int to) {
        IntStream.rangeClosed(from, to).forEach(i -> quorum.heard(member(i), 0, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 101})
    void sideKeepsTheMajorityOnlyIfItHasMoreThanHalfHoweverSlowlyItNotices(int size) {
        for (int side = 2; side < size; side++) {
            set(State.ALIVE, 1, size - 1);
            hear(1, size - 1);
            for (int lost = side; lost < size; lost++) {
                set(State.DOWN, lost, lost);
                hear(1, side - 1);
            }
            assertThat(quorum.hasMajority()).as("%d of %d", side, size).isEqualTo(2 * side > size);
        }
    }

    @Test
    void countsOnlyMembersThatWereHeardAfterTheAbsenceBegan() {
        set(State.ALIVE, 1, 20);
        set(State.DOWN, 20, 20);

        IntStream.range(1, 20).forEach(i -> quorum.heard(member(i), 99, 100));
        assertThat(quorum.absent()).containsExactly(member(20));

        IntStream.range(1, 20).forEach(i -> quorum.heard(member(i), 101, 200));
        assertThat(quorum.absent()).isEmpty();
    }

    @Test
    void clusterThatLosesOneMemberAfterTheOtherKeepsTheMajorityDownToTwo() {
        set(State.ALIVE, 1, 6);
        for (int last = 6; last > 1; last--) {
            set(State.DOWN, last, last);
            hear(1, last - 1);
            assertThat(quorum.hasMajority()).isTrue();
        }
        set(State.DOWN, 1, 1);

        assertThat(quorum.hasMajority()).isFalse();
        assertThat(quorum.absent()).containsExactly(member(1));
    }

    @Test
    void memberThatWasNeverAliveHereCountsOnlyIfItIsExpected() {
        set(State.ALIVE, 1, 1);
        set(State.DOWN, 2, 3);
        assertThat(quorum.hasMajority()).isTrue();

        quorum.expect(List.of(member(1), member(2), member(3)));
        assertThat(quorum.hasMajority()).isFalse();

        set(State.LEFT, 3, 3);
        assertThat(quorum.hasMajority()).isTrue();
    }
}
