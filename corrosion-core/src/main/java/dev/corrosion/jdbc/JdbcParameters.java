package dev.corrosion.jdbc;

import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.ValueClass;
import dev.corrosion.store.sqlite.SizeLimits;
import dev.corrosion.values.internal.Writers;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.PreparedStatement;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.sql.Time;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Parameters of a prepared statement, kept until it runs, since its driver connection is unknown before. Streams are
 * read at once, because a statement may run several times.
 */
final class JdbcParameters {

    /** Values by index, as SQLite stores them, except a {@link BigDecimal} that no SQLite number equals. */
    private Map<Integer, @Nullable Object> values = new TreeMap<>();

    private Set<Integer> uuids = new TreeSet<>();

    /** Returns the indexes of the parameters that are UUIDs. */
    Set<Integer> uuids() {
        return uuids;
    }

    /** Stores the argument of a setter of {@link PreparedStatement}. */
    void set(Method setter, @Nullable Object[] args) throws SQLException {
        int index = ProxyHandler.argument(args, 0, Integer.class);
        Object value = args.length > 1 && !setter.getName().equals("setNull") ? plain(index, args[1]) : null;
        uuids.remove(index);
        if (value instanceof UUID) {
            uuids.add(index);
        }
        if (value instanceof InputStream stream) {
            byte[] bytes = read(stream, length(args));
            values.put(
                    index,
                    switch (setter.getName()) {
                        case "setAsciiStream" -> new String(bytes, StandardCharsets.US_ASCII);
                        case "setUnicodeStream" -> new String(bytes, StandardCharsets.UTF_8);
                        default -> bytes;
                    });
        } else if (value instanceof Reader reader) {
            values.put(index, read(reader, length(args)));
        } else if (value instanceof Blob blob) {
            values.put(index, blob.getBytes(1, requireFits(blob.length())));
        } else if (value instanceof Clob clob) {
            values.put(index, clob.getSubString(1, requireFits(clob.length())));
        } else if (value instanceof SQLXML xml) {
            values.put(index, xml.getString());
        } else {
            // The target type of setObject is ignored: each Java class has one form.
            Calendar calendar = args.length > 2 && args[2] instanceof Calendar given ? given : null;
            values.put(index, stored(index, value, calendar));
        }
    }

    private static @Nullable Object plain(int index, @Nullable Object value) throws SQLException {
        try {
            return ValueClass.plain(value);
        } catch (IllegalArgumentException e) {
            throw new SQLDataException("parameter " + index + ": " + e.getMessage(), "22000", e);
        }
    }

    private static @Nullable Object stored(int index, @Nullable Object value, @Nullable Calendar calendar)
            throws SQLException {
        if (value instanceof Double || value instanceof Float) {
            return ((Number) value).doubleValue(); // NaN becomes NULL, like in the driver
        }
        if (value instanceof BigInteger integer && integer.bitLength() >= Long.SIZE) {
            return new BigDecimal(integer);
        }
        if (value instanceof BigDecimal decimal && !Writers.isExact(decimal)) {
            return decimal;
        }
        if (calendar != null && (value instanceof java.sql.Date || value instanceof Time)) {
            ZonedDateTime zoned =
                    millis((Date) value).atZone(calendar.getTimeZone().toZoneId());
            return value instanceof Time
                    ? zoned.toLocalTime().toString()
                    : zoned.toLocalDate().toString();
        }
        try {
            return SqlValues.stored(value);
        } catch (IllegalArgumentException e) {
            if (value == null || value.getClass().isArray() || value instanceof Array) {
                throw new SQLDataException("parameter " + index + ": " + e.getMessage(), "22000", e);
            }
            return value.toString();
        }
    }

    /** Replaces {@link Date#toInstant}, which dates and times of {@code java.sql} do not support. */
    @SuppressWarnings("JavaUtilDate")
    private static Instant millis(Date date) {
        return Instant.ofEpochMilli(date.getTime());
    }

    void setString(int index, String value) {
        values.put(index, value);
    }

    void clear() {
        uuids.clear();
        values.clear();
    }

    /** Returns a copy of the current values. */
    JdbcParameters copy() {
        JdbcParameters copy = new JdbcParameters();
        copy.values = new TreeMap<>(values);
        copy.uuids = new TreeSet<>(uuids);
        return copy;
    }

    /**
     * Binds the values.
     *
     * @param sql SQL from which the statement was prepared
     */
    void bind(PreparedStatement statement, JdbcSql sql) throws SQLException {
        for (Map.Entry<Integer, @Nullable Object> entry : values.entrySet()) {
            int index = entry.getKey();
            Object value = entry.getValue();
            try {
                SqlValues.bindStored(
                        statement, index, value instanceof BigDecimal decimal ? inexact(decimal, index, sql) : value);
            } catch (IllegalArgumentException e) {
                throw new SQLDataException(e.getMessage(), "22000", e);
            }
        }
    }

    /**
     * Converts a decimal with more digits than SQLite's numbers have. Where it is stored, it is bound as text, which a
     * text column keeps and other columns convert to a number. Where it is compared or calculated with, it is bound as
     * the nearest number, since SQLite sorts every text after every number.
     */
    private static @Nullable Object inexact(BigDecimal decimal, int index, JdbcSql sql) throws SQLException {
        if (AssignedParameters.of(sql.text()).contains(index)) {
            return decimal.toString();
        }
        double nearest = decimal.doubleValue();
        if (Double.isInfinite(nearest)) {
            throw new SQLDataException("parameter " + index + ": the number is too large for SQLite", "22003");
        }
        return nearest;
    }

    private static long length(@Nullable Object[] args) {
        return args.length > 2 && args[2] instanceof Number length ? length.longValue() : Long.MAX_VALUE;
    }

    private static byte[] read(InputStream stream, long length) throws SQLException {
        try {
            byte[] bytes = stream.readNBytes((int) Math.min(length, SizeLimits.MAX_VALUE_BYTES + 1L));
            requireFits(bytes.length);
            return bytes;
        } catch (IOException e) {
            throw new SQLException("failed to read the stream of a parameter: " + e.getMessage(), e);
        }
    }

    private static String read(Reader reader, long length) throws SQLException {
        try {
            StringBuilder text = new StringBuilder();
            char[] buffer = new char[8192];
            int count = 0;
            while (count >= 0 && text.length() < length) {
                count = reader.read(buffer, 0, (int) Math.min(buffer.length, length - text.length()));
                text.append(buffer, 0, Math.max(count, 0));
                requireFits(text.length());
            }
            return text.toString();
        } catch (IOException e) {
            throw new SQLException("failed to read the Reader of a parameter: " + e.getMessage(), e);
        }
    }

    private static int requireFits(long length) throws SQLException {
        if (length > SizeLimits.MAX_VALUE_BYTES) {
            throw new SQLDataException(
                    "a value is larger than " + SizeLimits.MAX_VALUE_BYTES + " bytes, the maximum that can be"
                            + " replicated: store it elsewhere, or split it",
                    "22001");
        }
        return (int) length;
    }
}
