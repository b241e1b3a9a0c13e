package dev.corrosion.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.node.LogLines;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PeerQuotaTest {

    private static final ActorId A = new ActorId(new UUID(1, 1));
    private static final ActorId B = new ActorId(new UUID(2, 2));
    private static final ActorId C = new ActorId(new UUID(3, 3));

    private final PeerQuota places = new PeerQuota(5, 2, "places", () -> 0L);

    @Test
    void limitsPlacesPerPeerAndInTotal() {
        assertThat(places.acquire(A)).isTrue();
        assertThat(places.acquire(A)).isTrue();
        assertThat(places.acquire(A)).isFalse();
        assertThat(places.acquire(B)).isTrue();
        assertThat(places.acquire(B)).isTrue();
        assertThat(places.acquire(C)).isTrue();
        assertThat(places.acquire(C)).as("all places are taken").isFalse();

        places.release(A);

        assertThat(places.acquire(C)).isTrue();
        assertThat(places.acquire(A)).as("all places are taken again").isFalse();
    }

    @Test
    void admitsOversizedRequestOfIdlePeer() {
        assertThat(places.acquire(A, 4)).isTrue();
        assertThat(places.acquire(A)).isFalse();
        assertThat(places.acquire(B, 2)).as("more than the remaining places").isFalse();
        places.release(A, 4);
        assertThat(places.acquire(B, 50)).as("no other place is taken").isTrue();
        assertThat(places.acquire(A)).isFalse();
        places.release(B, 50);
        assertThat(places.acquire(B, 50)).as("all places are free again").isTrue();
    }

    @Test
    void warningNamesTheLimit() {
        try (LogLines log = new LogLines()) {
            places.acquire(A);
            places.acquire(A, 3);
            assertThat(log.all()).anyMatch(line -> line.contains(A + " exceeded its limit of 2 places"));
        }
    }
}
