package dev.corrosion.discovery.loadbalancer;

import java.time.Duration;

/**
 * The typical latency of a service, and the shares of the instances that are slower. It works with logarithms, so that a
 * few slow calls count little. Times are nanoseconds. Not thread-safe.
 *
 * <p>Each instance has a cumulative sum of what its calls take beyond the tolerated latency. Its share falls while that
 * sum grows, and so it settles where the instance is about as fast as the others, or at the minimum.
 */
final class Latencies {

    static final double MIN_SHARE = 0.1;

    /** Is added to each latency, so that differences of a few milliseconds do not count. */
    private static final long OFFSET = Duration.ofMillis(10).toNanos();

    /** A call is late after four times the typical latency. */
    static final int LATE = 4;

    private static final double MAX_DEVIATION = Math.log(LATE);
    private static final double TOLERANCE = Math.log(1.25);
    private static final int AVERAGED_CALLS = 50;
    private static final double GAIN = 0.3;
    private static final double MAX_PENALTY = -Math.log(MIN_SHARE) / GAIN;

    /** Calls within this time count as one, so that a share does not change faster than its effect shows. */
    private static final double STEP = (double) Duration.ofMillis(100).toNanos();

    /** Time in which an instance gets its share back, however few calls it has. */
    private static final double FORGIVEN_AFTER = (double) Duration.ofSeconds(13).toNanos();

    /** How much slower than its service an instance is. */
    static final class Excess {
        private double sum;
        private double last;
        private long updated;

        private double sumAt(long now) {
            return Math.max(0, sum - MAX_PENALTY * (double) (now - updated) / FORGIVEN_AFTER);
        }
    }

    private double mean = Math.log((double) Duration.ofMillis(250).toNanos());

    /** Of the calls of one instance, from the differences between successive ones. */
    private double variance;

    private int calls;
    private long typical = (long) Math.exp(mean);

    /** @param probe whether the instance has been out; if it is still slow, that time does not count in its favour */
    void add(Excess excess, long latency, boolean probe, long now) {
        double value = Math.log((double) (latency + OFFSET));
        if (calls > 0) {
            double deviation = Math.max(-MAX_DEVIATION, Math.min(MAX_DEVIATION, value - mean));
            double beyond = deviation - TOLERANCE - Math.sqrt(variance) / 2;
            double weight = Math.min(1, (double) (now - excess.updated) / Math.max(STEP, (double) typical));
            double before = probe && beyond > 0 ? excess.sum : excess.sumAt(now);
            excess.sum = Math.max(0, Math.min(noise() + MAX_PENALTY, before + weight * beyond));
            variance += (Math.pow(deviation - excess.last, 2) / 2 - variance) / calls;
            excess.last = deviation;
            excess.updated = now;
        }
        calls = Math.min(calls + 1, AVERAGED_CALLS);
        mean += (value - mean) / calls;
        typical = (long) Math.exp(mean);
    }

    long typical() {
        return typical;
    }

    /** Returns the part of its share that an instance should get. */
    double share(Excess excess, long now) {
        double penalty = excess.sumAt(now) - noise();
        return penalty <= 0 ? 1 : Math.exp(-GAIN * penalty);
    }

    /** Returns the sum that an instance may reach by chance. */
    private double noise() {
        return 1 + 4 * Math.sqrt(variance);
    }
}
