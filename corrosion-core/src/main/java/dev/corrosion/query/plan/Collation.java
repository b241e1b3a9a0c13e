package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
    RTRIM,
    /** One of the application, or that of an expression by which SQLite does not sort. Its texts cannot be compared here. */
    UNKNOWN;

    /** The key of a sorter in the output of EXPLAIN, such as {@code k(2,B,NOCASE)}. */
    private static final Pattern SORT_KEY = Pattern.compile("k\\(\\d+,(.*)\\)");

    /** Asks SQLite's compiler for the collations with which expressions are compared in a FROM clause. */
    static List<Collation> of(Connection connection, String from, List<String> expressions) throws SQLException {
        // A unary plus keeps the collation, but prevents the use of an index and the interpretation as a column number.
        String terms = expressions.stream().map(one -> "+(" + one + ")").collect(Collectors.joining(", "));
        List<Program.Instruction> sorters = Program.of(connection, "SELECT 1 FROM " + from + " ORDER BY " + terms)
                .all("SorterOpen");
        Matcher key = SORT_KEY.matcher(sorters.size() == 1 ? sorters.get(0).p4() : "");
        List<String> names = key.matches() ? List.of(key.group(1).split(",", -1)) : List.of();
        return names.size() == expressions.size()
                ? names.stream().map(Collation::named).toList()
                : Collections.nCopies(expressions.size(), UNKNOWN);
    }

    private String canonical(String text) {
        return switch (this) {
            case BINARY, UNKNOWN -> text;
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

    private static Collation named(String name) {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "BINARY", "B", "" -> BINARY;
            case "NOCASE" -> NOCASE;
            case "RTRIM" -> RTRIM;
            default -> UNKNOWN;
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
        return value instanceof Number number ? canonical(number) : value;
    }

    /** 1 and 1.0 are equal, and so are 0.0 and -0.0. */
    private static Number canonical(Number number) {
        // as a double, 2^63 would be cast to 2^63 - 1
        boolean isWhole = number instanceof Double real && real.longValue() == real && real < 0x1p63;
        return isWhole ? Long.valueOf(number.longValue()) : number;
    }

    /**
     * Returns whether the canonical value has the described properties. It does not for text in which the driver
     * replaced invalid characters, for an unknown collation, and for NOCASE, which ignores everything after a NUL character.
     */
    public boolean isExact(@Nullable Object value) {
        return !(value instanceof String text)
                || (this != UNKNOWN && text.indexOf('\uFFFD') < 0 && (this != NOCASE || text.indexOf('\0') < 0));
    }

    /** Compares like ORDER BY, with NULL first. */
    int compare(@Nullable Object one, @Nullable Object other) {
        int kind = kind(one);
        int byKind = Integer.compare(kind, kind(other));
        if (byKind != 0 || one == null || other == null) {
            return byKind;
        }
        if (one instanceof Number a && other instanceof Number b) {
            return compareNumbers(canonical(a), canonical(b));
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

    /** Exact for canonical values, in which a double has a fraction or is beyond the range of a long. */
    private static int compareNumbers(Number a, Number b) {
        if (a instanceof Long one && b instanceof Long other) {
            return Long.compare(one, other);
        }
        int rounded = Double.compare(a.doubleValue(), b.doubleValue());
        // The largest longs are rounded up to 2^63.
        return rounded != 0 ? rounded : Boolean.compare(a instanceof Double, b instanceof Double);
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
