package dev.corrosion.sql;

import dev.corrosion.ActorId;
import dev.corrosion.memory.HeapMeter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Calendar;
import java.util.Currency;
import java.util.Date;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Converts Java values to the values that SQLite stores. Every API uses these conversions, so each Java type has one
 * form. {@link dev.corrosion.JavaValues} converts back.
 */
public final class SqlValues {

    /** Number of digits of the largest 64-bit number. */
    private static final int LONG_DIGITS = 19;

    private SqlValues() {}

    /** Returns the affinity of a declared type, https://sqlite.org/datatype3.html, section 3.1. */
    public static String affinity(String declared, boolean strict) {
        String type = declared.toUpperCase(Locale.ROOT);
        if (type.contains("INT")) {
            return "INTEGER";
        }
        if (type.contains("CHAR") || type.contains("CLOB") || type.contains("TEXT")) {
            return "TEXT";
        }
        if (type.isEmpty() || type.contains("BLOB") || (strict && type.equals("ANY"))) {
            return "BLOB";
        }
        boolean real = type.contains("REAL") || type.contains("FLOA") || type.contains("DOUB");
        return real ? "REAL" : "NUMERIC";
    }

    /**
     * Binds a value of any type that {@link dev.corrosion.Statement} supports.
     *
     * @param index parameter index, starting at 1
     * @throws IllegalArgumentException if SQLite cannot store the value exactly
     */
    public static void bind(PreparedStatement statement, int index, @Nullable Object value) throws SQLException {
        Object stored;
        try {
            stored = stored(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("parameter " + index + ": " + e.getMessage(), e);
        }
        bindStored(statement, index, stored);
    }

    /** Binds a value that {@link #stored} returned. */
    public static void bindStored(PreparedStatement statement, int index, @Nullable Object stored) throws SQLException {
        if (stored == null) {
            statement.setNull(index, Types.NULL);
        } else if (stored instanceof Long number) {
            statement.setLong(index, number);
        } else if (stored instanceof Double number) {
            statement.setDouble(index, number);
        } else if (stored instanceof byte[] bytes) {
            statement.setBytes(index, bytes);
        } else {
            String text = (String) stored;
            UnicodeText.require(index, text);
            statement.setString(index, text);
        }
    }

    /**
     * Returns a value as SQLite stores it.
     *
     * @return {@code null}, {@link Long}, {@link Double}, {@link String} or {@code byte[]}
     * @throws IllegalArgumentException if SQLite cannot store the value exactly
     */
    public static @Nullable Object stored(@Nullable Object value) {
        if (value == null || value instanceof String || value instanceof byte[]) {
            return value;
        } else if (value instanceof Number number) {
            return number(number);
        } else if (value instanceof Boolean flag) {
            return flag ? 1L : 0L;
        } else if (value instanceof Enum<?> constant) {
            return constant.name();
        } else if (value instanceof Date date) {
            return date(date);
        } else if (value instanceof Calendar calendar) {
            return calendar.toInstant().toString();
        } else if (value instanceof Locale locale) {
            return locale.toLanguageTag();
        } else if (ValueClass.of(value.getClass()) != null) {
            return stored(ValueClass.plain(value));
        } else if (value instanceof UUID
                || value instanceof ActorId
                || value instanceof CharSequence
                || value instanceof Character
                || value instanceof URI
                || value instanceof URL
                || value instanceof Path
                || value instanceof Currency
                || value instanceof TemporalAccessor
                || value instanceof TemporalAmount
                || value instanceof ZoneId) {
            return value.toString();
        }
        throw new IllegalArgumentException(
                "SQLite cannot store a " + value.getClass().getName() + "; convert it to a String, a number or byte[]");
    }

    /** Converts the types of {@code java.sql}: a date, a time of day, and an instant for all others. */
    @SuppressWarnings("JavaUtilDate") // required by JDBC
    private static String date(Date date) {
        if (date instanceof java.sql.Date day) {
            return day.toLocalDate().toString();
        }
        return date instanceof Time time
                ? timeOfDay(time, ZoneId.systemDefault()).toString()
                : Instant.ofEpochMilli(date.getTime())
                        .with(ChronoField.NANO_OF_SECOND, nanos(date))
                        .toString();
    }

    @SuppressWarnings("JavaUtilDate")
    private static int nanos(Date date) {
        return date instanceof Timestamp timestamp
                ? timestamp.getNanos()
                : (int) Math.floorMod(date.getTime(), 1000L) * 1_000_000;
    }

    /** Returns the time of day with milliseconds, which {@link Time#toLocalTime} drops. */
    public static LocalTime timeOfDay(Time time, ZoneId zone) {
        return Instant.ofEpochMilli(time.getTime()).atZone(zone).toLocalTime();
    }

    private static Object number(Number number) {
        if (number instanceof Long
                || number instanceof Integer
                || number instanceof Short
                || number instanceof Byte
                || number instanceof AtomicInteger
                || number instanceof AtomicLong
                || number instanceof LongAdder) {
            return number.longValue();
        } else if (number instanceof BigInteger big) {
            if (big.bitLength() >= Long.SIZE) {
                throw new IllegalArgumentException(
                        big + " does not fit into the 64 bits of an INTEGER; pass it as" + " a String");
            }
            return big.longValue();
        } else if (number instanceof BigDecimal decimal) {
            return nearest(decimal);
        }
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
    private static Object nearest(BigDecimal decimal) {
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

    /**
     * Reads a value as SQLite stores it.
     *
     * @param column column index, starting at 1
     * @return {@code null}, {@link Long}, {@link Double}, {@link String} or {@code byte[]}
     */
    public static @Nullable Object read(ResultSet rows, int column) throws SQLException {
        return widened(rows.getObject(column));
    }

    /** Reads a value whose size a user determines. */
    public static @Nullable Object read(ResultSet rows, int column, HeapMeter meter) throws SQLException {
        return widened(meter.read(rows, column));
    }

    private static @Nullable Object widened(@Nullable Object value) {
        return value instanceof Integer small ? (Object) small.longValue() : value;
    }
}
