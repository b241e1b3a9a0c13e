package dev.corrosion.crdt;

import dev.corrosion.internal.Texts;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Packed primary key of a row ({@link PackedKey}); equality by bytes.
 *
 * @param packed empty for a position before or after all rows
 */
@SuppressWarnings("ArrayRecordComponent") // compared by content
public record RowKey(byte[] packed) {

    /** No key: a range from the first row, or to the last. */
    public static final RowKey NONE = new RowKey(new byte[0]);

    /** Maximum length of a displayed key. */
    private static final int SHOWN = 60;

    public boolean isNone() {
        return packed.length == 0;
    }

    /** Returns the values as text, truncated if long. */
    public String describe() {
        try {
            String values = PackedKey.unpack(packed).stream()
                    .map(value -> value instanceof byte[] bytes ? "blob of " + bytes.length : String.valueOf(value))
                    .collect(Collectors.joining(", "));
            return Texts.shortened(values, SHOWN);
        } catch (IllegalArgumentException e) {
            return "malformed key";
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RowKey key && Arrays.equals(packed, key.packed);
    }

    /** With the factor 31 of {@link Arrays#hashCode}, consecutive integer keys would share each hash in groups of eight. */
    @Override
    public int hashCode() {
        int hash = 0;
        for (byte part : packed) {
            hash = hash * 257 + part;
        }
        return hash;
    }

    @Override
    public String toString() {
        return isNone() ? "none" : describe();
    }
}
