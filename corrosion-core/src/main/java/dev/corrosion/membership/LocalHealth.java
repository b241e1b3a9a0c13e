package dev.corrosion.membership;

import java.time.Duration;

/**
 * Health of this node: the local health multiplier of Lifeguard, and whether the process was recently paused. A node in
 * doubt about itself probes more slowly and waits longer.
 *
 * <p>Beyond Lifeguard, a timer that fires late proves that this node did not run, so whatever it missed meanwhile is
 * its own fault. Until it has had time to catch up, it declares no member down and counts no probe as failed.
 */
final class LocalHealth {

    private static final long MAX_LAG_NANOS = Duration.ofSeconds(1).toNanos();

    /** Timers are this late on an idle machine, too. */
    private static final long TIMER_RESOLUTION_NANOS = Duration.ofMillis(2).toNanos();

    /** The lag falls by this part with each probe, so it halves in about eleven probes. */
    private static final int LAG_DECAY = 16;

    private final Lifeguard lifeguard;
    private final int maxMultiplier;
    private int score;
    private long lag;
    private boolean stopped;
    private long recoveredAt;

    LocalHealth(Lifeguard lifeguard, int maxMultiplier) {
        this.lifeguard = lifeguard;
        this.maxMultiplier = maxMultiplier;
    }

    /** Returns the factor by which probes are slowed down, at least 1. */
    int multiplier() {
        return score + 1;
    }

    /** Records by how much the timer of a probe was late. */
    void late(long nanos) {
        if (lifeguard.isOn()) {
            lag = Math.max(Math.min(nanos > TIMER_RESOLUTION_NANOS ? nanos : 0, MAX_LAG_NANOS), lag - lag / LAG_DECAY);
        }
    }

    /**
     * Returns the longest recent wait for a processor, in nanoseconds. Nodes of a fleet are often short of processor time together, and
     * their answers are then late by about as much.
     */
    long lag() {
        return lag;
    }

    void better() {
        score = Math.max(0, score - 1);
    }

    void worse(int by) {
        if (lifeguard.isOn()) {
            score = Math.min(maxMultiplier - 1, score + by);
        }
    }

    /**
     * Records that a timer fires.
     *
     * @param due when it should have fired
     * @param tolerance delay that is harmless
     * @param recovery how long to hold back after a larger delay
     */
    void fires(long now, long due, long tolerance, long recovery) {
        if (lifeguard.isOn() && now - due > tolerance) {
            worse(1);
            stopped = true;
            recoveredAt = now + recovery;
        }
    }

    /** Returns whether this node was paused recently. */
    boolean isRecovering(long now) {
        return stopped && now - recoveredAt < 0;
    }

    /** Returns when {@link #isRecovering} ends. */
    long recoveredAt() {
        return recoveredAt;
    }
}
