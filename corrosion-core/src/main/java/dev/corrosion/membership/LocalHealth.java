package dev.corrosion.membership;

import dev.corrosion.MembershipOptions;
import java.time.Duration;

/**
 * The one measure by which a node becomes more patient: the local health multiplier of Lifeguard. Late timers show a shortage of CPU, and
 * false suspicions show a congested network, which more probes and rumors would keep congested. Failed probes do not count: they would slow
 * the node down when many members die.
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
    private boolean falseSuspicion;
    private boolean answered;

    /** Grows from 0, so that the first bad period has no effect: all members are accused once when a partition heals. */
    private long backOff;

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

    /** Records that this node has been accused, or that a member which it has accused is alive. */
    void falseSuspicion() {
        falseSuspicion = true;
    }

    /** Records that a probe has been answered in time. */
    void answered() {
        answered = true;
    }

    /** Judges the network by the period that has ended, and returns whether it is in doubt. */
    boolean endPeriod() {
        if (answered) {
            backOff /= 2;
        } else if (falseSuspicion) {
            backOff = Math.min(Math.max(1, 2 * backOff), 1 + maxDelay / slack);
        }
        answered = false;
        falseSuspicion = false;
        return backOff > 0;
    }

    /** Returns the factor by which a congested network slows this node down, at least 1. */
    long congestion() {
        return Math.max(1, backOff);
    }

    /** Returns 1 plus the number of times that the mean delay uses up the slack of a probe, or the congestion if that is more. */
    double multiplier() {
        return Math.max(1 + (double) meanDelay / slack, (double) congestion());
    }

    boolean isPoor() {
        return multiplier() >= 2;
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
