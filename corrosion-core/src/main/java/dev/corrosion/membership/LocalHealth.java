package dev.corrosion.membership;

import dev.corrosion.MembershipOptions;
import java.time.Duration;

/**
 * The one measure by which a node becomes more patient. It stands for the local health multiplier of Lifeguard, but follows how late the
 * timers of this node fire. Failed probes do not count: they would slow the node down when many members die.
 */
final class LocalHealth {

    /** Timers are this late on an idle machine, too. */
    private static final long TIMER_RESOLUTION = Duration.ofMillis(2).toNanos();

    /** A sample moves the mean by a quarter, so a single pause is forgotten within a few probes. */
    private static final int SMOOTHING = 4;

    /** The peak halves in about eleven probes, and so outlasts a round of the measurements for the region. */
    private static final int PEAK_DECAY = 16;

    private final long slack;
    private final long maxDelay;
    private long meanDelay;
    private long peakDelay;

    LocalHealth(Lifeguard lifeguard, MembershipOptions options) {
        this.slack = Math.max(TIMER_RESOLUTION, options.probeSlack().toNanos());
        this.maxDelay = lifeguard.isOn() ? (options.maxHealthMultiplier() - 1) * slack : 0;
    }

    /** Records by how much a timer was late. */
    void late(long nanos) {
        long delay = nanos > TIMER_RESOLUTION ? Math.min(nanos, maxDelay) : 0;
        meanDelay += Math.floorDiv(delay - meanDelay, SMOOTHING);
        peakDelay = Math.max(delay, peakDelay - peakDelay / PEAK_DECAY);
    }

    /** Returns 1, plus the number of times that the mean delay uses up the slack of a probe. */
    double multiplier() {
        return 1 + (double) meanDelay / slack;
    }

    /** Returns whether the delays of this node alone use up the slack of a probe. */
    boolean isPoor() {
        return meanDelay >= slack;
    }

    long stretch(long nanos) {
        return (long) (nanos * multiplier());
    }

    /** Returns whether a timer is so late that answers may have arrived which this node has not read yet. */
    boolean isPause(long lateNanos) {
        return maxDelay > 0 && lateNanos > stretch(slack);
    }

    /** Returns the longest recent delay, in nanoseconds. */
    long peakDelay() {
        return peakDelay;
    }
}
