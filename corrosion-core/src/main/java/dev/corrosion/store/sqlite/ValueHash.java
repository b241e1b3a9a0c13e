package dev.corrosion.store.sqlite;

import org.jspecify.annotations.Nullable;

/** Hashes sequences of SQLite values to 64 bits, to recognize them later without keeping them. Not cryptographic. */
public final class ValueHash {

    /** Hash of the empty sequence. */
    public static final long EMPTY = 0x9E3779B97F4A7C15L;

    private ValueHash() {}

    /** Returns the hash of a sequence that is extended by a value: null, a number, a text or bytes. */
    public static long add(long hash, @Nullable Object value) {
        long next = hash;
        if (value instanceof String text) {
            for (int i = 0; i < text.length(); i++) {
                next = mix(next, text.charAt(i));
            }
            return mix(mix(next, text.length()), 1);
        }
        if (value instanceof byte[] bytes) {
            for (byte one : bytes) {
                next = mix(next, one);
            }
            return mix(mix(next, bytes.length), 2);
        }
        if (value instanceof Double real) {
            return mix(mix(next, Double.doubleToLongBits(real)), 3);
        }
        return value == null ? mix(next, 4) : mix(mix(next, ((Number) value).longValue()), 5);
    }

    private static long mix(long hash, long value) {
        long product = (hash ^ value) * EMPTY;
        return product ^ (product >>> 29);
    }
}
