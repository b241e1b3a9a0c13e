package dev.corrosion.schema;

import dev.corrosion.crdt.ForeignKey;
import java.util.List;

/**
 * New constraints of a schema, which an {@link Admission} refuses unless the cluster justifies them.
 *
 * @param keys neither the schema nor the database has their parent key; the cluster may have it
 */
public record DoubtfulConstraints(List<ForeignKey> keys, List<InexactCheck> checks) {

    public static final DoubtfulConstraints NONE = new DoubtfulConstraints(List.of(), List.of());

    boolean isEmpty() {
        return keys.isEmpty() && checks.isEmpty();
    }
}
