package dev.corrosion.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Shares of the runs of one actor. */
class ShareTest {

    private static final SumBase BASE = new SumBase(2, BigDecimal.ZERO);
    private static final String PREFIX = Share.prefix("n", new ActorId(new UUID(0, 1)));

    private long clock;

    /** Returns the stored share after some runs, each of which adds the amount once. */
    private Share after(int runs, long amount, Share... earlier) {
        Share share = Share.first(PREFIX, BASE, ++clock, sorted(earlier)).plus(BigDecimal.valueOf(amount), 4);
        Share stored = Objects.requireNonNull(Share.parse("n", share.name(), share.value()));
        return runs == 1 ? stored : after(runs - 1, amount, stored);
    }

    private static List<Share> sorted(Share... shares) {
        return Stream.of(shares).sorted(Comparator.comparing(Share::name)).toList();
    }

    @Test
    void theLastRunReplacesAllEarlierOnes() {
        Share early = after(2, 1);
        Share late = after(20, 1, early);

        assertThat(Share.counting(sorted(early, late), BASE)).containsExactly(late);
        assertThat(late.total().sum()).isEqualByComparingTo("22");
        assertThat(late.value()).hasSizeLessThan(100);
    }

    @Test
    void twoCopiesCountTheirCommonRunsOnce() {
        for (int common : List.of(1, 9)) {
            for (int runs = 0; runs < 16; runs++) {
                Share copied = after(common, 1);
                Share one = after(1 + runs / 4, 100, copied);
                Share other = after(1 + runs % 4, 10_000, copied);
                long sum = common + 100L * (1 + runs / 4) + 10_000L * (1 + runs % 4);

                assertThat(Share.sum(Share.counting(sorted(copied, one, other), BASE))
                                .sum())
                        .isEqualByComparingTo(BigDecimal.valueOf(sum));
                Share joined = after(1, 0, one, other);
                assertThat(Share.counting(sorted(one, other, joined), BASE)).containsExactly(joined);
                assertThat(joined.total().sum()).isEqualByComparingTo(BigDecimal.valueOf(sum));
            }
        }
    }
}
