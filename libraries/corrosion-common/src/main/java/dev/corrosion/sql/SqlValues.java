package dev.corrosion.sql;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.values.internal.PlainResult;
import dev.corrosion.values.internal.ValueType;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts Java values to the values that SQLite stores. Every API uses these conversions, so each Java type has one
 * form. {@link dev.corrosion.JavaValues} converts back.
 */
public final class SqlValues {

    private SqlValues() {}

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
        if (value instanceof String || value instanceof Long || value instanceof byte[]) {
            return value; // the most frequent types need no lookup
        }
        if (value instanceof Integer number) {
            return number.longValue(); // nor do the others of discovery, since the table takes long to load
        }
        if (value instanceof Boolean flag) {
            return flag ? 1L : 0L;
        }
        Object plain = ValueClass.plain(value);
        return plain == null ? null : ValueType.of(plain.getClass()).writer().apply(plain);
    }

    /**
     * Reads a value as SQLite stores it.
     *
     * @param column column index, starting at 1
     * @return {@code null}, {@link Long}, {@link Double}, {@link String} or {@code byte[]}
     */
    public static @Nullable Object read(ResultSet rows, int column) throws SQLException {
        return widened(PlainResult.object(rows, column));
    }

    /** Reads a value whose size a user determines. */
    public static @Nullable Object read(ResultSet rows, int column, HeapMeter meter) throws SQLException {
        return widened(meter.read(rows, column));
    }

    /** Reads consecutive columns. */
    public static List<@Nullable Object> readAll(ResultSet rows, int from, int count) throws SQLException {
        List<@Nullable Object> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(read(rows, from + i));
        }
        return values;
    }

    /** Returns a value of {@link ResultSet#getObject(int)}, with SQLite's number in place of a decimal of a node's DataSource. */
    public static @Nullable Object withoutDecimal(@Nullable Object value) {
        return value instanceof BigDecimal decimal ? Decimals.nearest(decimal.stripTrailingZeros()) : value;
    }

    private static @Nullable Object widened(@Nullable Object value) {
        return value instanceof Integer small ? (Object) small.longValue() : withoutDecimal(value);
    }

    /** Binds values to consecutive parameters, and returns the index of the next one. */
    public static int bindAll(PreparedStatement statement, int from, Collection<? extends @Nullable Object> values)
            throws SQLException {
        int index = from;
        for (Object value : values) {
            bind(statement, index++, value);
        }
        return index;
    }
}
