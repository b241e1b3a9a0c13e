package dev.corrosion.discovery.eureka;

import dev.corrosion.discovery.eureka.Instance.Status;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An instance in the answers of this node, from one of its changes to the next. Thread-safe. */
final class Entry {

    enum Action {
        ADDED,
        MODIFIED,
        DELETED
    }

    final Registration registration;

    /** The status for callers, in which checks and the state of its node count too. */
    final Status status;

    /** Whether it is listed with a weight even if it has none, since others of its service have one. */
    final boolean weighted;

    final Action action;

    /** Time of the change on a steady clock, in milliseconds. */
    final long changed;

    private volatile byte @Nullable [] json;
    private volatile byte @Nullable [] xml;

    Entry(Registration registration, Status status, boolean weighted, Action action, long changed) {
        this.registration = registration;
        this.status = status;
        this.weighted = weighted;
        this.action = action;
        this.changed = changed;
    }

    Instance.Name name() {
        return registration.name();
    }

    /** Returns the registered instance, with the weight that it needs. */
    Instance instance() {
        Instance instance = registration.instance();
        return weighted && !instance.metadata().containsKey(Instance.WEIGHT)
                ? instance.withMetadata(Map.of(Instance.WEIGHT, "1"))
                : instance;
    }

    byte[] encoded(Format format) {
        byte[] bytes = format == Format.JSON ? json : xml;
        if (bytes == null) {
            Instance instance = instance();
            Instance listed = instance.with(status, instance.override(), instance.dirty());
            bytes = format.instance(InstanceFields.listed(
                            listed, registration.registered(), registration.updated(), action.name()))
                    .getBytes(StandardCharsets.UTF_8);
            if (format == Format.JSON) {
                json = bytes;
            } else {
                xml = bytes;
            }
        }
        return bytes;
    }
}
