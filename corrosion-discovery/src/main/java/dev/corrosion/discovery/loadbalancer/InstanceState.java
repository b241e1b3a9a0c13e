package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.catalog.Shares;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/** What a {@link Chooser} knows of one instance. Times are nanoseconds. Not thread-safe. */
final class InstanceState {

    /**
     * Interval of probe calls to an instance whose port refuses connections. The HTTP client may still reach the
     * instance through a proxy, which the check of the port does not use.
     */
    private static final long PROBES_OF_REFUSING = Duration.ofSeconds(30).toNanos();

    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final long FIRST_EJECTION = Duration.ofSeconds(2).toNanos();

    /**
     * Limits the pause between probes to 8 s. With {@link #RAMP_OF_RESTORED}, a recovered instance has its full share
     * after at most 13 s.
     */
    private static final int MAX_DOUBLINGS = 2;

    private static final long RAMP_OF_RESTORED = Duration.ofSeconds(5).toNanos();
    private static final long RAMP_OF_NEW = Duration.ofSeconds(10).toNanos();

    /** Time in use after which the back-off of probes starts again at {@link #FIRST_EJECTION}. */
    private static final long FORGIVEN_AFTER = Duration.ofSeconds(30).toNanos();

    enum Phase {
        IN_USE,
        /**
         * The latest calls are late. The cause may be a garbage collection, so the instance is ejected only if a probe
         * is bad too.
         */
        PAUSED,
        EJECTED
    }

    final OutlierDetector.History failures = new OutlierDetector.History();
    final OutlierDetector.History lateCalls = new OutlierDetector.History();
    final Latency latency = new Latency();

    ServiceInstance instance;
    double weight;
    String zone = "";
    boolean local;
    boolean hasShareOfRule;
    int inFlight;
    long calls;

    /**
     * The balance of this instance in the {@link Rotation}. The instance earns {@link #rate} credits with each call of
     * the rotation.
     */
    double credit;

    double rate;
    boolean delayed;

    Phase phase = Phase.IN_USE;

    /** Why this instance is not in use. */
    String cause = "";

    /** Is true from a refused connection on, until its port is open, or is silent while the instance is in use. */
    boolean refuses;

    long lastGoodCall = NEVER;
    long nextCheck = NEVER;
    long nextProbe;
    int badProbes;
    boolean probed;
    long rampStart = NEVER;

    private final Consumer<InstanceState> onEjectedOrRestored;
    private int doublings;
    private long rampLength = RAMP_OF_NEW;

    InstanceState(ServiceInstance instance, double credit, Consumer<InstanceState> onEjectedOrRestored) {
        this.instance = instance;
        this.credit = credit;
        this.onEjectedOrRestored = onEjectedOrRestored;
    }

    /** Takes over what a list says about the instance, except for its weight, which starts from 0. */
    InstanceState describe(ServiceInstance listed, @Nullable String zoneOfCaller) {
        instance = listed;
        weight = 0;
        zone = metadata(listed, "zone").toLowerCase(Locale.ROOT);
        local = zoneOfCaller == null || zoneOfCaller.equalsIgnoreCase(zone);
        String rule = metadata(listed, Shares.METADATA);
        hasShareOfRule = !rule.isEmpty() && !rule.equals(Shares.REST.sentence());
        return this;
    }

    static String metadata(ServiceInstance of, String key) {
        return of.getMetadata() == null ? "" : String.valueOf(of.getMetadata().getOrDefault(key, ""));
    }

    boolean inUse() {
        return phase == Phase.IN_USE;
    }

    /**
     * Returns whether the turn of this instance should be delayed. One late call is not enough: only further calls can
     * show that the instance hangs, so delaying them would delay the ejection.
     */
    boolean isSuspect() {
        return failures.series > 0 || lateCalls.series > 1;
    }

    /** Returns the number of calls of the rotation after which this instance has earned its turn. */
    double due() {
        return (0.5 - credit) / rate;
    }

    /** Returns the progress of the slow start of this instance, from 0 to 1. */
    double ramp(long now) {
        return Math.min(1, (double) (now - rampStart) / rampLength);
    }

    /** Returns the factor by which slow start and latency reduce the weight of this instance. */
    double share(long now) {
        return inUse() ? Math.max(Latency.MIN_SHARE, ramp(now) * latency.share(now)) : 1;
    }

    /**
     * Returns what this instance adds to the capacity of its zone. If the only instance of a zone got all calls, there
     * would be no good calls to compare its bad calls with. So a series of bad calls halves the capacity, which sends
     * some calls to other zones.
     */
    double capacity(long now) {
        boolean bad = Math.max(failures.series, lateCalls.series) >= Chooser.LATE_CALLS_IN_A_ROW;
        return inUse() ? weight * share(now) / (bad ? 2 : 1) : 0;
    }

    void takeOut(Phase next, String why, long now) {
        doublings = now - rampStart > FORGIVEN_AFTER ? 0 : doublings;
        cause = why;
        probed = false;
        badProbes = 0;
        postponeProbe(now);
        enter(next);
    }

    /**
     * Schedules the next probe. The back-off starts when a probe is sent, because a probe that hangs never has a
     * result.
     */
    void postponeProbe(long now) {
        nextProbe = now + (refuses ? PROBES_OF_REFUSING : FIRST_EJECTION << doublings);
        doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
    }

    void restore(long now) {
        if (phase == Phase.EJECTED) {
            rampLength = RAMP_OF_RESTORED;
            rampStart = now;
        }
        refuses = false;
        failures.series = 0;
        enter(Phase.IN_USE);
    }

    void enter(Phase next) {
        boolean changed = (phase == Phase.EJECTED) != (next == Phase.EJECTED);
        phase = next;
        if (changed) {
            onEjectedOrRestored.accept(this);
        }
    }
}
