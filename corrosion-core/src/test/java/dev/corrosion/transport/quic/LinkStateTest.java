package dev.corrosion.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkStateTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # from   | may go to               | when closed
            OPENING  | READY FAILED            | FAILED
            READY    | LEAVING RETIRING CLOSED | CLOSED
            LEAVING  | CLOSED                  | CLOSED
            RETIRING | CLOSED                  | CLOSED
            CLOSED   | -                       | CLOSED
            FAILED   | -                       | FAILED
            """)
    void transitions(LinkState from, String allowed, LinkState closed) {
        for (LinkState next : LinkState.values()) {
            if (allowed.contains(next.name())) {
                assertThat(from.to(next)).isEqualTo(next);
            } else {
                assertThatIllegalStateException().isThrownBy(() -> from.to(next));
            }
        }
        assertThat(from.close()).isEqualTo(closed);
        assertThat(closed.wasReady())
                .as("decides which counter a closed link leaves")
                .isEqualTo(from.wasReady());
    }
}
