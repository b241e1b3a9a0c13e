package dev.corrosion.values.internal;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.util.Date;

/** Conversions to the values of SQLite. */
@SuppressWarnings("JavaUtilDate") // required by JDBC
public final class Writers {

    /** Number of digits of the largest 64-bit number. */
    private static final int LONG_DIGITS = 19;

    private Writers() {}

    @SuppressWarnings("DoNotCallSuggester") // the table calls it
    static Object unsupported(Object value) {
        throw new IllegalArgumentException(
                "SQLite cannot store a " + value.getClass().getName() + "; convert it to a String, a number or byte[]");
    }

    static String day(java.sql.Date day) {
        return day.toLocalDate().toString();
    }

    /** Returns the time of day with milliseconds, which {@link Time#toLocalTime} drops. */
    static String time(Time time) {
        return Instant.ofEpochMilli(time.getTime())
                .atZone(ZoneId.systemDefault())
                .toLocalTime()
                .toString();
    }

    static String instant(Date date) {
        Instant instant = Instant.ofEpochMilli(date.getTime());
        return (date instanceof Timestamp exact ? instant.with(ChronoField.NANO_OF_SECOND, exact.getNanos()) : instant)
                .toString();
    }

    static long integer(BigInteger big) {
        if (big.bitLength() >= Long.SIZE) {
            throw new IllegalArgumentException(
                    big + " does not fit into the 64 bits of an INTEGER; pass it as a String");
        }
        return big.longValue();
    }

    static double real(Number number) {
        double real = number.doubleValue();
        if (Double.isNaN(real)) {
            throw new IllegalArgumentException("SQLite stores NaN as NULL; pass null instead if that is intended");
        }
        return real;
    }

    /**
     * Returns the SQLite number that is nearest to a decimal: an INTEGER if it is a whole 64-bit number that is written
     * without a fraction or equals no REAL, else a REAL.
     */
    static Object nearest(BigDecimal decimal) {
        double real = decimal.doubleValue();
        if (isWhole(decimal) && (decimal.scale() <= 0 || new BigDecimal(real).compareTo(decimal) != 0)) {
            BigInteger integer = decimal.toBigInteger();
            if (integer.bitLength() < Long.SIZE) {
                return integer.longValue();
            }
        }
        if (Double.isInfinite(real)) {
            throw new IllegalArgumentException("the number is too large for a REAL; pass it as a String");
        }
        return real;
    }

    private static boolean isWhole(BigDecimal decimal) {
        boolean small = (long) decimal.precision() - decimal.scale() <= LONG_DIGITS;
        return small && (decimal.scale() <= 0 || decimal.stripTrailingZeros().scale() <= 0);
    }

    /**
     * Returns whether SQLite has a number equal to this decimal: the same whole number, or a REAL with the same digits.
     */
    public static boolean isExact(BigDecimal decimal) {
        double real = decimal.doubleValue();
        return !Double.isInfinite(real)
                && (BigDecimal.valueOf(real).compareTo(decimal) == 0
                        || new BigDecimal(real).compareTo(decimal) == 0
                        || nearest(decimal) instanceof Long);
    }
}
