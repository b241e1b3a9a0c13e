package dev.corrosion.crdt;

import dev.corrosion.ActorId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Row of a table that a version has written.
 *
 * @param key primary key in the order of its declaration
 * @param columns columns outside the key that were written
 * @param values their values, if they are at hand; the affinity of a column may have converted a merged one
 */
public record TouchedRow(
        ReplicatedTable table,
        List<@Nullable Object> key,
        Kind kind,
        Set<String> columns,
        Map<String, @Nullable Object> values,
        ActorId actor,
        long version) {

    /** Approximate heap of a row without its values. */
    public static final int BYTES = 400;

    /** Size of the keys of a commit, beyond which its further rows are not reported one by one. */
    public static final int MAX_KEY_BYTES = 16 << 20;

    /** What has happened to a row. */
    public enum Kind {
        /** It existed before, and only the written columns have changed. */
        UPDATED,
        /** It exists, and may be new. */
        CREATED,
        /** It exists, and did not before. */
        INSERTED,
        /** It is not in the table. */
        GONE
    }

    /** Returns the approximate heap of the values. */
    public long valueBytes() {
        return bytesOf(values.values());
    }

    /** Returns the approximate heap of a key or of other values. */
    public static long bytesOf(Collection<? extends @Nullable Object> values) {
        long bytes = 0;
        for (Object value : values) {
            bytes += value instanceof String text ? text.length() : Change.valueBytes(value);
        }
        return bytes;
    }

    public TouchedRow withoutValues() {
        return new TouchedRow(table, key, kind, Set.copyOf(columns), Map.of(), actor, version);
    }
}
