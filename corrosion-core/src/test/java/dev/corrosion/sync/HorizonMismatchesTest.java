package dev.corrosion.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class HorizonMismatchesTest {

    private static final long GRACE = Duration.ofMinutes(1).toNanos();

    private final HorizonMismatches mismatches = new HorizonMismatches(Duration.ofNanos(GRACE));

    @Test
    void reportsMismatchAfterGracePeriod() {
        assertThat(mismatches.note(peer(1), 0, true)).isFalse();
        assertThat(mismatches.note(peer(1), GRACE - 1, true)).isFalse();
        assertThat(mismatches.parted(peer -> true)).isEmpty();
        assertThat(mismatches.note(peer(1), GRACE, true)).isTrue();
        assertThat(mismatches.parted(peer -> true)).contains(peer(1));
        assertThat(mismatches.parted(peer(2)::equals)).isEmpty();
        mismatches.forget(peer(1));
        assertThat(mismatches.parted(peer -> true)).isEmpty();
        assertThat(mismatches.note(peer(1), GRACE + 1, true)).isFalse();
    }

    @Test
    void limitsNumberOfRememberedPeers() {
        for (int i = 0; i < HorizonMismatches.MAX_PEERS; i++) {
            mismatches.note(peer(i), 0, false);
        }
        int late = HorizonMismatches.MAX_PEERS;
        assertThat(mismatches.note(peer(late), 1, true)).isFalse();
        assertThat(mismatches.note(peer(late), GRACE, true)).isFalse();
        assertThat(mismatches.note(peer(late), GRACE + 1 + GRACE, true)).isTrue();
    }

    private static ActorId peer(int number) {
        return new ActorId(new UUID(7, number));
    }
}
