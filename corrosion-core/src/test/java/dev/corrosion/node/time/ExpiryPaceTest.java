package dev.corrosion.node.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What depends on the time that a transaction takes, which is none in the simulation. */
class ExpiryPaceTest {

    private static final long SECOND = 1_000_000_000;

    private final ExpiryPace pace = new ExpiryPace(Duration.ofSeconds(30));

    /** Runs full batches, and returns the longest time. */
    private long run(long nanosOfBatch, long nanosOfRow) {
        long longest = 0;
        for (int i = 0; i < 20; i++) {
            int size = pace.size(0);
            long took = nanosOfBatch + size * nanosOfRow;
            pace.committed(IntStream.range(0, size).mapToObj(String::valueOf).toList(), size, took);
            longest = Math.max(longest, took);
        }
        return longest;
    }

    @Test
    void slowTriggersKeepTheBatchesFarFromTheTimeout() {
        assertThat(run(0, SECOND / 2)).isLessThan(8 * SECOND);
    }

    @Test
    void timeThatDoesNotDependOnTheRowsLeavesTheBatchesLarge() {
        run(2 * SECOND, 0);

        assertThat(pace.size(0)).isEqualTo(ExpiryPace.MAX_BATCH);
    }

    @Test
    void rowThatTimesOutPausesItsTableAndIsTriedAloneMuchLater() {
        pace.failed("large", "too slow", 30 * SECOND, 0);
        assertThat(pace.size(299 * SECOND)).isZero();

        pace.committed(List.of("small"), 1, 0);
        assertThat(pace.size(300 * SECOND)).isEqualTo(2);
        assertThat(pace.leftOut(2999 * SECOND)).containsExactly("large");

        assertThat(pace.leftOut(3000 * SECOND)).isEmpty();
        assertThat(pace.size(3000 * SECOND)).isOne();
        assertThat(pace.obstacle()).contains("too slow");
    }

    @Test
    void rowThatWasDeletedByHandEndsThePause() {
        pace.failed("large", "too slow", 30 * SECOND, 0);

        pace.surveyed(List.of("small"));

        assertThat(pace.size(SECOND)).isOne();
        assertThat(pace.obstacle()).isEmpty();
    }
}
