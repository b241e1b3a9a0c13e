package dev.corrosion.schema;

import dev.corrosion.crdt.ForeignKey;
import java.util.List;

/** New constraints of a schema, which an {@link Admission} refuses unless the cluster justifies them. Immutable. */
public final class DoubtfulConstraints {

    public static final DoubtfulConstraints NONE = new DoubtfulConstraints(List.of(), List.of());

    /** Neither the schema nor the database has their parent key. The cluster may have it. */
    final List<ForeignKey> keys;

    final List<InexactCheck> checks;

    DoubtfulConstraints(List<ForeignKey> keys, List<InexactCheck> checks) {
        this.keys = List.copyOf(keys);
        this.checks = List.copyOf(checks);
    }

    boolean isEmpty() {
        return keys.isEmpty() && checks.isEmpty();
    }
}
