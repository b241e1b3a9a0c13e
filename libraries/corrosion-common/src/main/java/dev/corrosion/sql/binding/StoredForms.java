package dev.corrosion.sql.binding;

import dev.corrosion.sql.SqlValues;
import dev.corrosion.values.internal.TimeForms.Stamp;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.time.DayOfWeek;
import java.time.Month;
import java.time.Period;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.TimeZone;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The Java types whose stored form SQLite does not compare as Java would, and the values that make up for that. */
final class StoredForms {

    /** Beyond this scale, a decimal is written with an exponent. */
    private static final int MAX_PLAIN_SCALE = 400;

    /** Digits that a REAL keeps in every version of SQLite when it becomes text. */
    private static final int REAL_DIGITS = 15;

    private StoredForms() {}

    static boolean dependOnUse(Object value) {
        return value instanceof UUID
                || value instanceof BigDecimal
                || value instanceof Stamp
                || value instanceof TemporalAccessor
                || value instanceof TemporalAmount
                || value instanceof TimeZone
                || value instanceof Charset;
    }

    /** Refuses a value whose stored text has another order than the value. */
    static void requireOrder(@Nullable Object value) {
        if (value instanceof Period) {
            throw new IllegalArgumentException("a Period has no order, and as text P9D is more than P1M;"
                    + " store and pass its days or months as a number");
        }
        if (value instanceof Month || value instanceof DayOfWeek) {
            throw new IllegalArgumentException("a " + value.getClass().getSimpleName() + " is stored as its name, which"
                    + " has another order; write column IN (?) with the wanted values, or store and pass getValue()");
        }
    }

    /** Returns another form in which rows may have this value; null if there is none. */
    static @Nullable Object second(@Nullable Object value, boolean binaryUuids) {
        if (value instanceof UUID uuid && binaryUuids) { // Hibernate's default
            return ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(uuid.getMostSignificantBits())
                    .putLong(uuid.getLeastSignificantBits())
                    .array();
        }
        if (value instanceof TimeZone || value instanceof Charset) { // JSON, from older nodes
            return "\"" + SqlValues.stored(value) + "\"";
        }
        return value instanceof BigDecimal decimal ? digits(decimal) : null;
    }

    /**
     * Returns the text of a decimal if a TEXT column would get other digits from its number; otherwise null. Numeric
     * columns convert that text to the number.
     */
    static @Nullable String digits(BigDecimal decimal) {
        String text = decimal.scale() > 0 && decimal.scale() <= MAX_PLAIN_SCALE
                ? decimal.toPlainString()
                : decimal.toString();
        if (Double.isInfinite(decimal.doubleValue())) {
            return text;
        }
        Object number = SqlValues.stored(decimal);
        boolean kept =
                number instanceof Long || (decimal.precision() <= REAL_DIGITS && text.equals(String.valueOf(number)));
        return kept ? null : text;
    }

    /** Returns a value that sorts at or after a stored decimal in each column. Numeric ones convert it, and others sort texts last. */
    static String upperBound(BigDecimal decimal) {
        String digits = digits(decimal);
        return digits == null ? String.valueOf(SqlValues.stored(decimal)) : digits;
    }

    /**
     * Returns a number that sorts at or before a stored decimal, also when a TEXT column turns it into text. Null for a
     * negative decimal whose digits SQLite would not repeat, since the texts of smaller numbers sort after it.
     */
    static @Nullable Object lowerBound(BigDecimal decimal) {
        if (digits(decimal) == null) {
            return SqlValues.stored(decimal);
        }
        BigDecimal floor =
                decimal.round(new MathContext(REAL_DIGITS, RoundingMode.FLOOR)).stripTrailingZeros();
        double size = Math.abs(floor.doubleValue());
        boolean withoutExponent = size >= 1e-4 && size < 1e15;
        if (withoutExponent && upperBound(decimal).startsWith(floor.toPlainString())) {
            return SqlValues.stored(floor);
        }
        return decimal.signum() < 0 ? null : 0L;
    }
}
