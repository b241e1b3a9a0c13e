package dev.corrosion.discovery.loadbalancer;

/**
 * Decides whether a series of bad calls is the fault of one instance. One detector counts failed calls as bad, and
 * another one late calls. Not thread-safe.
 *
 * <p>An endpoint may fail on all instances, and ejecting some would only overload the rest. So an instance is an
 * outlier only if other instances have had good calls during the series, and if the series is too improbable at the
 * rate of bad calls of the other instances.
 */
final class OutlierDetector {

    /** A series is significant if its probability is below e^-13, about two in a million. */
    private static final double SIGNIFICANT = 13;

    /** The same for probes, about one in twenty: a mistake only delays the return of an instance. */
    private static final double SIGNIFICANT_FOR_PROBES = 3;

    private static final double MIN_RATE = 0.01;

    /** If the others have this many bad calls, no instance is an outlier. */
    private static final double MAX_RATE = 0.7;

    /** Number of calls after which earlier ones count half. */
    private static final int HALF_LIFE = 512;

    /** The calls of one instance. */
    static final class History {
        private final Rate rate = new Rate();
        private long goodBeforeSeries;
        private long goodDuringSeries;
        private long badBeforeSeries;

        /** Number of the latest calls that were all bad. */
        int series;
    }

    private static final class Rate {
        private double calls;
        private double bad;
        private long period;

        Rate in(long now) {
            int halvings = (int) Math.min(now - period, Integer.MAX_VALUE);
            calls = Math.scalb(calls, -halvings);
            bad = Math.scalb(bad, -halvings);
            period = now;
            return this;
        }

        void add(boolean isBad) {
            calls++;
            bad += isBad ? 1 : 0;
        }
    }

    private final int minSeries;
    private final Rate all = new Rate();
    private long good;
    private long bad;

    OutlierDetector(int minSeries) {
        this.minSeries = minSeries;
    }

    void add(History history, boolean isBad) {
        all.in(period()).add(isBad);
        history.rate.in(period()).add(isBad);
        if (!isBad) {
            good++;
            history.series = 0;
            return;
        }
        if (history.series == 0) {
            history.goodBeforeSeries = good;
            history.badBeforeSeries = bad;
        }
        history.goodDuringSeries = good - history.goodBeforeSeries;
        history.series = Math.max(history.series, history.series + 1);
        bad++;
    }

    boolean isOutlier(History history) {
        if (history.series < minSeries || history.goodDuringSeries == 0) {
            return false;
        }
        double badOfOthers = bad - history.badBeforeSeries - history.series;
        double duringSeries = badOfOthers / (badOfOthers + history.goodDuringSeries);
        double rate = Math.max(duringSeries, rateOfOthers(history));
        return rate < MAX_RATE && -history.series * Math.log(rate) >= SIGNIFICANT;
    }

    /** Returns whether so many bad probes show that an instance has not recovered. */
    boolean isConclusive(History history, int badProbes) {
        return isOutlier(history) && -badProbes * Math.log(rateOfOthers(history)) >= SIGNIFICANT_FOR_PROBES;
    }

    /**
     * Returns the fraction of bad calls of the other instances. Laplace's rule of succession makes it 0.5 before any
     * call.
     */
    private double rateOfOthers(History history) {
        Rate own = history.rate.in(period());
        Rate total = all.in(period());
        return Math.max(MIN_RATE, (total.bad - own.bad + 1) / (total.calls - own.calls + 2));
    }

    private long period() {
        return (good + bad) / HALF_LIFE;
    }
}
