package dev.corrosion.jdbc;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.binding.LikeEscape;
import dev.corrosion.sql.binding.ParameterBinder;
import dev.corrosion.store.sqlite.SizeLimits;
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
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/**
 * Parameters of a prepared statement, kept until it runs, since its driver connection is unknown before. Streams are
 * read at once, because a statement may run several times.
 */
final class JdbcParameters {

    private static final ParameterBinder BINDER = new ParameterBinder(JdbcParameters::likeDriver, JdbcParameters::text);

    /** Value of parameter n at index n - 1. */
    private final List<@Nullable Object> values = new ArrayList<>();

    /** Stores the argument of a setter of {@link PreparedStatement}. */
    void set(Method setter, @Nullable Object[] args) throws SQLException {
        int index = ProxyHandler.argument(args, 0, Integer.class);
        Object value = args.length > 1 && !setter.getName().equals("setNull") ? args[1] : null;
        if (index < 1 || index > ParameterBinder.MAX_VALUES) {
            throw new SQLException(
                    "the index of a parameter must be from 1 to " + ParameterBinder.MAX_VALUES + ": " + index, "07009");
        }
        if (value instanceof InputStream stream) {
            byte[] bytes = read(stream, length(args));
            put(
                    index,
                    switch (setter.getName()) {
                        case "setAsciiStream" -> new String(bytes, StandardCharsets.US_ASCII);
                        case "setUnicodeStream" -> new String(bytes, StandardCharsets.UTF_8);
                        default -> bytes;
                    });
        } else if (value instanceof Reader reader) {
            put(index, read(reader, length(args)));
        } else if (value instanceof Blob blob) {
            put(index, blob.getBytes(1, requireFits(blob.length())));
        } else if (value instanceof Clob clob) {
            put(index, clob.getSubString(1, requireFits(clob.length())));
        } else if (value instanceof SQLXML xml) {
            put(index, xml.getString());
        } else {
            // The target type of setObject is ignored: each Java class has one form.
            Calendar calendar = args.length > 2 && args[2] instanceof Calendar given ? given : null;
            put(index, snapshot(index, value, calendar));
        }
    }

    void put(int index, @Nullable Object value) {
        while (values.size() < index) {
            values.add(null);
        }
        values.set(index - 1, value);
    }

    /** Accepts two numbers that a {@link dev.corrosion.Statement} refuses: NaN as NULL, and integers beyond 64 bits. */
    private static @Nullable Object likeDriver(Object value) {
        if ((value instanceof Double real && real.isNaN()) || (value instanceof Float small && small.isNaN())) {
            return null;
        }
        return value instanceof BigInteger integer && integer.bitLength() >= Long.SIZE
                ? new BigDecimal(integer)
                : value;
    }

    /** Stores other types as their text, like the driver, unless they have none. */
    private static @Nullable Object text(Object value) {
        String text = value.toString();
        return value instanceof Array || text.startsWith(value.getClass().getName() + "@")
                ? SqlValues.stored(value)
                : text;
    }

    private static @Nullable Object snapshot(int index, @Nullable Object value, @Nullable Calendar calendar)
            throws SQLException {
        if (calendar != null && (value instanceof java.sql.Date || value instanceof Time)) {
            ZonedDateTime zoned =
                    millis((Date) value).atZone(calendar.getTimeZone().toZoneId());
            return value instanceof Time ? zoned.toLocalTime() : zoned.toLocalDate();
        }
        if (calendar != null
                && value instanceof Timestamp stamp
                && !calendar.getTimeZone().hasSameRules(TimeZone.getDefault())) {
            return stamp.toInstant(); // the zone of this process has no part in it
        }
        try {
            return BINDER.snapshot(value == null ? null : JdbcTimes.unwrapped(value));
        } catch (IllegalArgumentException e) {
            throw new SQLDataException("parameter " + index + ": " + e.getMessage(), "22000", e);
        }
    }

    /** Replaces {@link Date#toInstant}, which dates and times of {@code java.sql} do not support. */
    @SuppressWarnings("JavaUtilDate")
    private static Instant millis(Date date) {
        return Instant.ofEpochMilli(date.getTime());
    }

    void clear() {
        values.clear();
    }

    /** Returns the statement with the current values. */
    StatementExecution.BoundStatement bind(JdbcSql sql) throws SQLException {
        try {
            if (!LikeEscape.isIn(values)) {
                return bind(sql, values);
            }
            Statement escaped = LikeEscape.declare(sql.text(), values);
            return bind(sql.withText(escaped.sql()), escaped.parameters());
        } catch (IllegalArgumentException | CorrosionException e) {
            throw new SQLDataException(e.getMessage(), "22000", e);
        }
    }

    private static StatementExecution.BoundStatement bind(JdbcSql sql, List<@Nullable Object> values) {
        if (ParameterBinder.areSimple(values)) {
            return new StatementExecution.BoundStatement(sql, new ArrayList<>(values));
        }
        Statement bound = BINDER.bindByIndex(sql.text(), values);
        return new StatementExecution.BoundStatement(sql.withText(bound.sql()), bound.parameters());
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
