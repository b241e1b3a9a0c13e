package dev.corrosion.benchmarks.subscription;

import dev.corrosion.benchmarks.support.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Difference between two series of paired measurements.
 *
 * @param median median of the differences
 * @param low lower end of the confidence interval of the median
 * @param high upper end of the confidence interval of the median. The interval has a confidence level of at least 95 % and is given by
 *     the order statistics of the sign test, which makes no assumption about the distribution. With fewer than six pairs, which do
 *     not suffice for that level, it is the range from the smallest to the largest difference
 * @param base median of the first series
 */
record SubscriptionDifference(double median, double low, double high, double base) {

    private static final double TAIL = 0.025;

    /** Collects pairs of measurements. */
    static final class Pairs {
        private final List<Double> base = new ArrayList<>();
        private final List<Double> differences = new ArrayList<>();

        void add(double base, double other) {
            this.base.add(base);
            differences.add(other - base);
        }

        SubscriptionDifference difference() {
            List<Double> sorted = differences.stream().sorted().toList();
            int rank = rank(sorted.size());
            return new SubscriptionDifference(
                    Report.median(sorted), sorted.get(rank), sorted.get(sorted.size() - 1 - rank), Report.median(base));
        }
    }

    /**
     * Returns the number of differences to exclude at either end: the largest k for which a binomial distribution with probability
     * 1/2 yields at most k - 1 with a probability of at most {@link #TAIL}.
     */
    static int rank(int pairs) {
        double probability = Math.pow(0.5, pairs);
        double cumulated = 0;
        int rank = 0;
        while (cumulated + probability <= TAIL) {
            cumulated += probability;
            probability *= (double) (pairs - rank) / (rank + 1);
            rank++;
        }
        return Math.max(0, rank - 1);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%.1f us more (%.1f to %.1f) than %.1f us", median, low, high, base);
    }
}
