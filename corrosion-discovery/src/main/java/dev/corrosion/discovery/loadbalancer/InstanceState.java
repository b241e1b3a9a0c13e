package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.catalog.Shares;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/** What a {@link Chooser} knows of one instance. Times are nanoseconds. Not thread-safe. */
final class InstanceState {

    /** A client with a proxy may reach an instance that refuses the checks, so that one gets probes, too. */
    private static final long PROBES_OF_REFUSING = Duration.ofSeconds(30).toNanos();

    private static final long NEVER = Long.MIN_VALUE / 2;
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
    final Latency latency = new Latency();

    ServiceInstance instance;
    double weight;
    String zone = "";
    boolean local;
    boolean hasShareOfRule;
    int inFlight;
    long calls;

    /** Its account in the {@link Rotation}, and its part of the calls there. */
    double credit;

    double rate;
    boolean delayed;

    Phase phase = Phase.IN_USE;

    /** Why it is not in use. */
    String cause = "";

    /** Is true from a refused connection on, until a check of its port has another result. */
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

    /** One late call is not enough, since a delay of the next ones would also delay finding an instance that hangs. */
    boolean isSuspect() {
        return failures.series > 0 || lateCalls.series > 1;
    }

    /** Returns after how many calls of the rotation it has earned its turn. */
    double due() {
        return (0.5 - credit) / rate;
    }

    /** Returns how far it has come on the way to its full share, from 0 to 1. */
    double ramp(long now) {
        return Math.min(1, (double) (now - rampStart) / rampLength);
    }

    /** Returns the part of its weight that it has at present. */
    double share(long now) {
        return inUse() ? Math.max(Latency.MIN_SHARE, ramp(now) * latency.share(now)) : 1;
    }

    /** Bad calls halve it, since the only instance of a zone can be found to be an outlier only by calls to others. */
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

    /** Does not wait for the result of a probe, which may never come. */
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
