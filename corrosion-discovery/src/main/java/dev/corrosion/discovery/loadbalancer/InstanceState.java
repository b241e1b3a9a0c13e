package dev.corrosion.discovery.loadbalancer;

import java.time.Duration;
import org.springframework.cloud.client.ServiceInstance;

/** What a {@link Chooser} knows of one instance. Times are nanoseconds. Not thread-safe. */
final class InstanceState {

    static final long NEVER = Long.MIN_VALUE / 2;

    private static final long FIRST_EJECTION = Duration.ofSeconds(2).toNanos();

    /** With the ramp that follows, an instance has its share back 13 s after it has recovered. */
    private static final int MAX_DOUBLINGS = 2;

    private static final long RAMP_OF_RESTORED = Duration.ofSeconds(5).toNanos();
    private static final long RAMP_OF_NEW = Duration.ofSeconds(10).toNanos();

    /** Time in use after which an ejection is a first one again. */
    private static final long FORGIVEN_AFTER = Duration.ofSeconds(30).toNanos();

    enum Phase {
        IN_USE,
        /** Its latest calls are late. A pause for garbage collection looks the same, so a probe has to confirm it. */
        PAUSED,
        EJECTED
    }

    final OutlierDetector.History failures = new OutlierDetector.History();
    final OutlierDetector.History lateCalls = new OutlierDetector.History();
    final Latencies.Excess excess = new Latencies.Excess();
    final Rotation.Turn turn = new Rotation.Turn();

    ServiceInstance instance;
    double weight;
    boolean local;
    boolean hasShareOfRule;
    long unlistedSince = NEVER;
    int inFlight;
    long calls;

    Phase phase = Phase.IN_USE;

    /** Why it is not in use. */
    String cause = "";

    long nextProbe;
    int badProbes;
    boolean probed;
    long rampStart = NEVER;

    private int doublings;
    private long rampLength = RAMP_OF_NEW;

    InstanceState(ServiceInstance instance) {
        this.instance = instance;
    }

    boolean inUse() {
        return phase == Phase.IN_USE;
    }

    int badCallsInARow() {
        return Math.max(failures.series, lateCalls.series);
    }

    /** Returns how far it has come on the way to its full share, from 0 to 1. */
    double ramp(long now) {
        return Math.min(1, (double) (now - rampStart) / rampLength);
    }

    void takeOut(Phase next, String why, long now) {
        doublings = now - rampStart > FORGIVEN_AFTER ? 0 : doublings;
        phase = next;
        cause = why + " while other instances answered";
        probed = false;
        badProbes = 0;
        postponeProbe(now);
    }

    /** Does not wait for the result of a probe, which may never come. */
    void postponeProbe(long now) {
        nextProbe = now + (FIRST_EJECTION << doublings);
        doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
    }

    void restore(long now) {
        if (phase == Phase.EJECTED) {
            rampLength = RAMP_OF_RESTORED;
            rampStart = now;
        }
        phase = Phase.IN_USE;
        failures.series = 0;
        lateCalls.series = 0;
    }
}
