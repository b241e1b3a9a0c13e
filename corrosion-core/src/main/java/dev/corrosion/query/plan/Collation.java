package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Built-in collations of SQLite, and its order of values: NULL, numbers, texts, blobs (see "Datatypes in SQLite",
 * sections 4 and 7).
 *
 * <p>A <em>canonical</em> value is equal, by {@code equals}, for all values that SQLite considers equal under the
 * collation. SQLite also considers it equal to them, so it can replace them in a comparison.
 */
public enum Collation {
    BINARY,
    /** Ignores the case of ASCII letters. */
    NOCASE,
    /** Ignores trailing spaces. */
    RTRIM;

    String canonical(String text) {
        return switch (this) {
            case BINARY -> text;
            case NOCASE -> SqlNames.lower(text);
            case RTRIM -> withoutTrailingSpaces(text);
        };
    }

    private static String withoutTrailingSpaces(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(0, end);
    }

    /** Returns the collation with this name; empty if it is not built in. */
    static Optional<Collation> named(String name) {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "BINARY", "B", "" -> Optional.of(BINARY);
            case "NOCASE" -> Optional.of(NOCASE);
            case "RTRIM" -> Optional.of(RTRIM);
            default -> Optional.empty();
        };
    }

    /** Returns the canonical form of null, a Long, Double, String or byte[], or of a canonical value. */
    public @Nullable Object canonical(@Nullable Object value) {
        if (value instanceof String text) {
            return canonical(text);
        }
        if (value instanceof byte[] bytes) {
            return ByteBuffer.wrap(bytes.clone()).asReadOnlyBuffer();
        }
        if (value instanceof Double number) {
            return canonical(number.doubleValue());
        }
        return value;
    }

    /** 1 and 1.0 are equal, and so are 0.0 and -0.0. */
    private static Object canonical(double number) {
        long whole = (long) number;
        // as a double, 2^63 would be cast to 2^63 - 1
        return whole == number && number < 0x1p63 ? (Object) whole : (Object) number;
    }

    /**
     * Returns whether the canonical value has the described properties. It does not for text in which the driver
     * replaced invalid characters, and for NOCASE, which ignores everything after a NUL character.
     */
    public boolean isExact(@Nullable Object value) {
        return !(value instanceof String text)
                || (text.indexOf('\uFFFD') < 0 && (this != NOCASE || text.indexOf('\0') < 0));
    }

    /** Compares like ORDER BY, with NULL first. */
    int compare(@Nullable Object one, @Nullable Object other) {
        int kind = kind(one);
        int byKind = Integer.compare(kind, kind(other));
        if (byKind != 0 || one == null || other == null) {
            return byKind;
        }
        if (one instanceof Number a && other instanceof Number b) {
            return compareNumbers(a, b);
        }
        if (one instanceof String a && other instanceof String b) {
            return compareTexts(canonical(a), canonical(b), this == NOCASE);
        }
        return Arrays.compareUnsigned((byte[]) one, (byte[]) other);
    }

    private static int kind(@Nullable Object value) {
        if (value == null) {
            return 0;
        }
        return value instanceof Number ? 1 : value instanceof String ? 2 : 3;
    }

    private static int compareNumbers(Number a, Number b) {
        if (a instanceof Long one && b instanceof Long other) {
            return Long.compare(one, other);
        }
        if (a instanceof Long one) {
            return compareExactly(one, b.doubleValue());
        }
        if (b instanceof Long other) {
            return -compareExactly(other, a.doubleValue());
        }
        return a.doubleValue() < b.doubleValue() ? -1 : a.doubleValue() > b.doubleValue() ? 1 : 0;
    }

    /** Exact, although a double cannot represent every long. */
    private static int compareExactly(long whole, double real) {
        if (real >= 0x1p63) {
            return -1;
        }
        if (real < -0x1p63) {
            return 1;
        }
        int byWhole = Long.compare(whole, (long) real);
        double rest = real - (long) real; // Double.compare would distinguish 0.0 from -0.0
        return byWhole != 0 ? byWhole : rest > 0 ? -1 : rest < 0 ? 1 : 0;
    }

    /**
     * Compares code points, which is the order of UTF-8 bytes but not of chars.
     *
     * @param upToNul whether only the length matters after a NUL character that both texts contain
     */
    private static int compareTexts(String a, String b, boolean upToNul) {
        int length = Math.min(a.length(), b.length());
        for (int i = 0; i < length; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) {
                boolean xHigh = Character.isSurrogate(x);
                boolean yHigh = Character.isSurrogate(y);
                return xHigh == yHigh ? Character.compare(x, y) : xHigh ? 1 : -1;
            }
            if (x == 0 && upToNul) {
                return Integer.compare(
                        a.getBytes(StandardCharsets.UTF_8).length, b.getBytes(StandardCharsets.UTF_8).length);
            }
        }
        return Integer.compare(a.length(), b.length());
    }
}
