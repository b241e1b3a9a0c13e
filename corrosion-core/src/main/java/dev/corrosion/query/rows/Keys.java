package dev.corrosion.query.rows;

import dev.corrosion.query.plan.Column;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keys as objects that are equal if SQLite considers them equal: the canonical value of a single column, or a list of
 * them.
 */
public final class Keys {

    private Keys() {}

    /** Returns the object for a key; null if it contains NULL or a text that cannot be compared exactly. */
    public static @Nullable Object canonical(List<Column> columns, List<? extends @Nullable Object> values) {
        if (columns.size() != values.size()) {
            throw new IllegalArgumentException("a key of " + columns.size() + " columns cannot have " + values.size());
        }
        Object key = of(columns, values);
        return isExact(columns, key) ? key : null;
    }

    /** Returns the object for a key that is only stored: NULLs and inexact texts remain unchanged. */
    public static Object of(List<Column> columns, List<? extends @Nullable Object> values) {
        if (columns.size() == 1) {
            Object value = columns.get(0).collation().canonical(values.get(0));
            return value == null ? Absent.KEY : value;
        }
        @Nullable Object[] parts = new @Nullable Object[columns.size()];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = columns.get(i).collation().canonical(values.get(i));
        }
        return Arrays.asList(parts);
    }

    /** Returns whether rows can be looked up with this key. */
    public static boolean isExact(List<Column> columns, Object key) {
        if (columns.size() == 1) {
            return key != Absent.KEY && columns.get(0).collation().isExact(key);
        }
        List<?> parts = (List<?>) key;
        for (int i = 0; i < columns.size(); i++) {
            Object part = parts.get(i);
            if (part == null || !columns.get(i).collation().isExact(part)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the values for a lookup. */
    public static List<?> values(List<Column> columns, Object key) {
        return columns.size() == 1 ? List.of(key) : (List<?>) key;
    }

    /** Returns the value in a form that can be bound to a statement. */
    public static @Nullable Object bindable(@Nullable Object canonical) {
        if (canonical instanceof ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            return bytes;
        }
        return canonical;
    }

    /** Replaces NULL where an object is required. */
    private enum Absent {
        KEY
    }
}
