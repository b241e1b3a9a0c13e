package dev.corrosion.discovery.loadbalancer;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Compares the latency of one instance with the <em>norm</em>, which is the usual latency of its service. Latencies are
 * averaged as logarithms, so that a few slow calls count little. Times are nanoseconds. Not thread-safe.
 *
 * <p>A single slow call proves nothing, so a cumulative sum (CUSUM) adds up how much slower than the norm the instance
 * is. The share of the instance falls as the sum grows. The share settles at the load with which the instance is as
 * fast as the others, or at {@link #MIN_SHARE}.
 */
final class Latency {

    static final double MIN_SHARE = 0.1;

    /** Is added to each latency, so that differences of a few milliseconds do not count. */
    private static final long OFFSET = Duration.ofMillis(10).toNanos();

    /** A call is late after four times the norm. */
    private static final double LATE = Math.log(4);

    private static final double TOLERANCE = Math.log(1.15);
    private static final int AVERAGED_CALLS = 8;
    private static final double GAIN = 0.25;
    private static final double MAX_PENALTY = -Math.log(MIN_SHARE) / GAIN;

    /** Calls within this time count as one, so that a share does not change faster than its effect shows. */
    private static final double STEP = (double) Duration.ofMillis(100).toNanos();

    /** Time in which an instance gets its share back, however few calls it has. */
    private static final double FORGIVEN_AFTER = (double) Duration.ofSeconds(13).toNanos();

    private static final double UNKNOWN = Double.POSITIVE_INFINITY;

    private double mean = UNKNOWN;
    private double norm = UNKNOWN;

    /** The mean before a sudden slowdown, while that lasts. */
    private double usual = UNKNOWN;

    /**
     * The norm by which a call counts as late. It is unknown while over a third of the instances have yet to answer
     * their first call, since those instances may all be slower.
     */
    private double normOfLateCalls = UNKNOWN;

    /** Lets slow instances lose at most a third of all weight, so that the others get at most 1.5 times their share. */
    private double leastShare;

    private double variance;
    private double last;
    private int calls;
    private double excess;
    private long updated;

    /**
     * Sets the norm of each instance: the lowest latency that no more than a third of the instances exceed, by weight.
     *
     * <p>The median would be a bad norm, because half of the instances may be fast only by giving wrong answers. The
     * median therefore applies only to an instance that was as fast itself until it suddenly slowed down.
     */
    static void compare(List<InstanceState> states, ToDoubleFunction<InstanceState> weight) {
        List<InstanceState> slowestFirst = states.stream()
                .filter(state -> state.latency.calls > 0 || state.calls == state.inFlight)
                .sorted(Comparator.comparingDouble(state -> -state.latency.mean))
                .toList();
        double third = slowestFirst.stream().mapToDouble(weight).sum() / 2.999;
        double slower = 0;
        double penalized = 0;
        double norm = UNKNOWN;
        double median = UNKNOWN;
        boolean complete = true;
        for (InstanceState state : slowestFirst) {
            slower += weight.applyAsDouble(state);
            penalized += state.latency.excess > state.latency.noise() ? weight.applyAsDouble(state) : 0;
            norm = norm == UNKNOWN && slower > third ? state.latency.mean : norm;
            median = median == UNKNOWN && slower > 1.5 * third ? state.latency.mean : median;
            complete &= slower <= third || norm != UNKNOWN;
        }
        for (InstanceState state : states) {
            Latency own = state.latency;
            own.usual = Math.max(own.usual, median);
            own.norm = Math.min(norm, own.usual);
            own.normOfLateCalls = complete ? norm : UNKNOWN;
            own.leastShare = penalized > third ? 1 - third / penalized : 0;
        }
    }

    /**
     * Records the latency of a call.
     *
     * @param lasting whether the latest calls were all so slow that the earlier samples must be discarded
     * @return whether this sample is the first of a new mean
     */
    boolean add(long latency, boolean lasting, long now) {
        double value = Math.log((double) (latency + OFFSET));
        usual = lasting ? Math.min(usual, mean) : mean < usual + LATE / 2 ? UNKNOWN : usual;
        calls = lasting ? 0 : calls;
        if (calls > 0) {
            // When all instances slow down, the latest sample rises before the norm does. When this instance recovers,
            // its mean falls late. Taking the lower of sample and mean avoids a penalty in both cases.
            double beyond = Math.min(value - Math.sqrt(variance) / 2, mean) - norm - TOLERANCE;
            double weight = Math.min(1, (double) (now - updated) / Math.max(STEP, (double) typical()));
            double step = weight * Math.max(-LATE, Math.min(LATE, beyond));
            excess = Math.max(0, Math.min(noise() + MAX_PENALTY, excessAt(now) + step));
            variance += (Math.pow(Math.min(LATE, Math.abs(value - last)), 2) / 2 - variance) / calls;
        }
        calls = Math.min(calls + 1, AVERAGED_CALLS);
        mean = calls == 1 ? value : mean + (value - mean) / calls;
        last = value;
        updated = now;
        return calls == 1;
    }

    /** Returns the norm, or the largest value if there is none. */
    long typical() {
        return (long) Math.exp(norm);
    }

    /** Returns the time after which a call is late, or the largest value if there is no norm. */
    long lateAfter() {
        return (long) Math.exp(normOfLateCalls + LATE);
    }

    /** Returns the part of its share that the instance should get. */
    double share(long now) {
        double penalty = excessAt(now) - noise();
        return penalty <= 0 ? 1 : Math.max(leastShare, Math.exp(-GAIN * penalty));
    }

    private double excessAt(long now) {
        return Math.max(0, excess - MAX_PENALTY * (double) (now - updated) / FORGIVEN_AFTER);
    }

    /** Returns the part of the cumulative sum that random variation explains, and that causes no penalty. */
    private double noise() {
        return 1 + 4 * Math.sqrt(variance);
    }
}
