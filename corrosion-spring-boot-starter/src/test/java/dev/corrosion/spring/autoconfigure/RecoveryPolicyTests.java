package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.autoconfigure.RecoveryPolicy.Step;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecoveryPolicyTests {

    private final RecoveryPolicy policy = new RecoveryPolicy(0);

    @Test
    void restartsOnceWhenMemoryIsBack() {
        assertThat(IntStream.range(0, 1000).filter(i -> policy.check(Math.min(i, 4), false, true) != Step.WAIT))
                .containsExactly(6);
    }

    @Test
    void waitsUntilARestartIsPossible() {
        assertThat(IntStream.range(0, 1000).filter(i -> policy.check(1, i <= 900, i >= 900) != Step.WAIT))
                .containsExactly(900);
    }

    @Test
    void restartsLessOftenIfTheErrorReturns() {
        assertThat(IntStream.range(0, 1000).filter(i -> policy.check(0, true, true) != Step.WAIT))
                .containsExactly(0, 10, 30, 70, 150, 310, 610, 910);
    }

    @Test
    void givesUpOnlyIfAFailedNodeGetsNoMemory() {
        assertThat(IntStream.range(1, 1000)
                        .filter(i -> policy.check(i, i >= 500, true) == Step.GIVE_UP)
                        .findFirst())
                .hasValue(500 + RecoveryPolicy.PATIENCE);
    }
}
