package dev.corrosion.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class HeapGuardTest {

    private static final long MB = 1 << 20;

    private long live;
    private long garbage;
    private long now;
    private int collections;
    private final HeapGuard guard = new HeapGuard(100 * MB, () -> live + garbage, this::collect, () -> now);

    private void collect() {
        garbage = 0;
        collections++;
        now += 10;
    }

    @Test
    void refusesForReservationsButNotForGarbage() {
        garbage = 90 * MB;
        guard.reserve(0, 50 * MB);
        assertThatThrownBy(() -> guard.reserve(0, 30 * MB)).hasMessageContaining("try again later");
        guard.release(50 * MB);
        guard.reserve(0, 30 * MB);
        assertThat(collections).isOne();
    }

    @Test
    void keepsRoomForSmallRequests() {
        live = 72 * MB;
        assertThatThrownBy(() -> guard.reserve(50 * MB, 0))
                .hasMessageContaining("-Xmx")
                .hasMessageNotContaining("later");
        guard.reserve(0, MB / 2);
    }

    @Test
    void pausesFutileCollections() {
        live = 80 * MB;
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> guard.reserve(0, MB)).isInstanceOf(HeapFullException.class);
        }
        assertThat(collections).isEqualTo(3);
        garbage = live;
        live = 0;
        now += 20;
        guard.reserve(0, MB);
    }
}
