package dev.corrosion.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.LacksScopeReadException;
import dev.corrosion.internal.access.Scope;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailureTest {

    private static final String TEXT = "token writer lacks the scope read";

    @Test
    void aTokenThatMayNotReadIsRefusedWithACode() {
        Caller writer = new Caller("writer", Set.of(Scope.WRITE), Set.of());

        Failure failure = Failure.of(catchThrowable(() -> writer.require(Scope.READ)));

        assertThat(failure.kind()).isEqualTo(Failure.Kind.OTHER);
        assertThat(failure.toException())
                .isInstanceOf(LacksScopeReadException.class)
                .hasMessage(TEXT);
    }

    @Test
    void theTextAloneIsNoRefusal() {
        assertThat(Failure.of(Failure.Kind.OTHER, TEXT).toException()).isExactlyInstanceOf(CorrosionException.class);
    }
}
