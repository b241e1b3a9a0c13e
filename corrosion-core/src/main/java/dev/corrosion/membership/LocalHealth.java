package dev.corrosion.membership;

import dev.corrosion.MembershipOptions;
import java.time.Duration;

/**
 * The one measure by which a node becomes more patient: the local health multiplier of Lifeguard. Late timers show a shortage of CPU, and
 * the {@link RepairBudget} shows a congested network.
 */
final class LocalHealth {

    /** Timers are this late on an idle machine, too. */
    private static final long TIMER_RESOLUTION = Duration.ofMillis(2).toNanos();

    /** A sample moves the mean by a quarter, so a single pause is forgotten within a few probes. */
    private static final int SMOOTHING = 4;

    private final RepairBudget budget;
    private final long slack;
    private final long maxDelay;
    private long meanDelay;

    LocalHealth(Lifeguard lifeguard, MembershipOptions options, RepairBudget budget) {
        this.budget = budget;
        this.slack = Math.max(TIMER_RESOLUTION, options.probeSlack().toNanos());
        this.maxDelay = lifeguard.isOn() ? (options.maxHealthMultiplier() - 1) * slack : 0;
    }

    /** Records by how much a timer was late. */
    void late(long nanos) {
        long delay = nanos > TIMER_RESOLUTION ? Math.min(nanos, maxDelay) : 0;
        meanDelay += Math.floorDiv(delay - meanDelay, SMOOTHING);
    }

    /** Returns 1 plus the number of times that the mean delay uses up the slack of a probe. */
    double lag() {
        return 1 + (double) meanDelay / slack;
    }

    double multiplier() {
        return Math.max(lag(), budget.slowdown());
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

    /** Returns by how many nanoseconds the last few timers were late. */
    long meanDelay() {
        return meanDelay;
    }
}
