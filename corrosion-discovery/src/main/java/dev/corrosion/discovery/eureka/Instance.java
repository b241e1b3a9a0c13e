package dev.corrosion.discovery.eureka;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance as Eureka describes it, with Eureka's rules for its status.
 *
 * @param override status that an operator has set, or null
 * @param dirty time of its last change by the clock of the client, in milliseconds
 * @param texts {@code hostName}, {@code ipAddr} and the optional text fields, by their names in Eureka
 */
record Instance(
        Name name,
        Status status,
        @Nullable Status override,
        long dirty,
        Endpoint endpoint,
        Lease lease,
        Map<String, String> texts,
        DataCenter dataCenter,
        Map<String, String> metadata) {

    static final String HOST = "hostName";
    static final String IP = "ipAddr";
    static final String VIP = "vipAddress";
    static final String SECURE_VIP = "secureVipAddress";

    /** Key in the metadata. */
    static final String WEIGHT = "weight";

    /** In the order of Eureka's hash code. */
    enum Status {
        DOWN,
        OUT_OF_SERVICE,
        STARTING,
        UNKNOWN,
        UP;

        static @Nullable Status find(String text) {
            for (Status status : values()) {
                if (status.name().equalsIgnoreCase(text)) {
                    return status;
                }
            }
            return null;
        }
    }

    /** An ID is unique only within its application, whose name is in upper case. */
    record Name(String app, String id) implements Comparable<Name> {

        private static final Comparator<Name> ORDER =
                Comparator.comparing(Name::app).thenComparing(Name::id);

        Name {
            app = app.toUpperCase(Locale.ROOT);
        }

        @Override
        public int compareTo(Name other) {
            return ORDER.compare(this, other);
        }

        @Override
        public String toString() {
            return app + "/" + id;
        }
    }

    record Endpoint(int port, boolean enabled, int securePort, boolean secure) {

        /** Returns the port that Spring's clients call. */
        int called() {
            return secure ? securePort : port;
        }
    }

    /** Interval of heartbeats and duration of the lease, in seconds. */
    record Lease(int renewal, int duration) {

        static final Lease DEFAULT = new Lease(30, 90);

        /** Eureka waits for twice the duration, so working clients may have one that is hardly longer than their interval. */
        Duration timeout() {
            return Duration.ofSeconds(Math.min(2L * duration, Math.max(duration, 3L * renewal)));
        }
    }

    record DataCenter(String name, Map<String, String> metadata) {

        static final String AMAZON = "Amazon";
        static final DataCenter OWN = new DataCenter("MyOwn", Map.of());
    }

    String text(String field) {
        return texts.getOrDefault(field, "");
    }

    /** Returns what is stored when this is registered while the server has an earlier registration, or none. */
    Instance registeredOver(@Nullable Instance stored) {
        Instance newest = stored != null && stored.dirty > dirty ? stored : this;
        Status kept = stored != null && stored.override != null ? stored.override : newest.override;
        if (!isSettled(newest.status)) {
            return newest.with(newest.status, kept, newest.dirty);
        }
        Status settled = stored != null && isSettled(stored.status) ? stored.status : newest.status;
        return newest.with(kept == null ? settled : kept, kept, newest.dirty);
    }

    /** Whether an override, or the stored status, takes precedence over this reported one. */
    private static boolean isSettled(Status status) {
        return status == Status.UP || status == Status.OUT_OF_SERVICE;
    }

    /** Returns whether a heartbeat is enough. If not, the client has to register again. */
    boolean acceptsHeartbeat(long dirtyAtClient) {
        return status != Status.UNKNOWN && dirtyAtClient <= dirty;
    }

    Instance overridden(Status wanted, long dirtyAtClient) {
        return wanted == status ? this : with(wanted, wanted, Math.max(dirty, dirtyAtClient));
    }

    Instance withoutOverride(Status wanted, long dirtyAtClient) {
        return override == null ? this : with(wanted, null, Math.max(dirty, dirtyAtClient));
    }

    Instance with(Status newStatus, @Nullable Status newOverride, long newDirty) {
        return new Instance(name, newStatus, newOverride, newDirty, endpoint, lease, texts, dataCenter, metadata);
    }

    Instance withMetadata(Map<String, String> added) {
        Map<String, String> all = new HashMap<>(metadata);
        all.putAll(added);
        return new Instance(name, status, override, dirty, endpoint, lease, texts, dataCenter, Map.copyOf(all));
    }
}
