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

    /** What is added to its metadata: the weight that it needs, and the traffic rule that acts on it. */
    final Map<String, String> added;

    final Action action;

    /** Time of the change on a steady clock, in milliseconds. */
    final long changed;

    private volatile byte @Nullable [] json;
    private volatile byte @Nullable [] xml;

    Entry(Registration registration, Status status, Map<String, String> added, Action action, long changed) {
        this.registration = registration;
        this.status = status;
        this.added = added;
        this.action = action;
        this.changed = changed;
    }

    Instance.Name name() {
        return registration.name();
    }

    /** Returns the registered instance, with the weight that it needs. */
    Instance instance() {
        Instance instance = registration.instance();
        return added.isEmpty() ? instance : instance.withMetadata(added);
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
