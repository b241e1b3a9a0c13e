package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.Row;
import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.TimeType;
import java.math.BigDecimal;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Which columns of a result are decimals, with their scales, and which are times. Columns count from 0. Immutable. */
public final class ResultDecimals {

    public static final ResultDecimals NONE = new ResultDecimals(new ValueType[0], new BitSet(0));

    private final ValueType[] types;
    private final BitSet decimals = new BitSet(0);
    private final BitSet digits;

    /** Shared by the rows, so that they take no more memory. */
    private final BiFunction<Row, Integer, @Nullable BigDecimal> ofNumbers = this::ofNumber;

    /** @param digits the columns in which SQLite returns a decimal as a text */
    private ResultDecimals(ValueType[] types, BitSet digits) {
        this.types = types;
        this.digits = digits;
    }

    static ResultDecimals of(List<Column> columns, BitSet digits) {
        ResultDecimals result = new ResultDecimals(new ValueType[columns.size()], digits);
        for (int i = 0; i < columns.size(); i++) {
            result.types[i] = columns.get(i).type();
            result.decimals.set(i, result.types[i].isDecimal());
        }
        return result;
    }

    /** Returns the type of a column of times; otherwise null. SQLite knows it only for a column of a table. */
    public @Nullable TimeType time(int column) {
        return column >= 0 && column < types.length ? types[column].time() : null;
    }

    public boolean isEmpty() {
        return decimals.isEmpty();
    }

    public boolean has(int column) {
        return column >= 0 && decimals.get(column);
    }

    /** Returns the scale of a decimal column, or {@link Decimals#ANY_SCALE}. */
    public int scale(int column) {
        return types[column].scale();
    }

    /** Returns the decimal for which SQLite has returned a value; null if it is none. */
    public @Nullable BigDecimal decimal(int column, @Nullable Object value) {
        BigDecimal decimal = has(column) && (value instanceof Number || digits.get(column)) ? Decimals.of(value) : null;
        return decimal == null ? null : Decimals.withScale(decimal, scale(column));
    }

    private @Nullable BigDecimal ofNumber(Row row, int column) {
        return decimal(column, row.get(column));
    }

    /** Returns a value that SQLite has returned, with a number in place of digits. */
    public @Nullable Object number(int column, @Nullable Object value) {
        BigDecimal decimal = digits.get(column) && value instanceof String ? Decimals.of(value) : null;
        return decimal == null ? value : Decimals.nearest(decimal);
    }

    /** Returns the row for the values that SQLite has returned. */
    public Row row(List<String> columns, @Nullable Object[] values) {
        if (digits.isEmpty()) {
            return isEmpty() ? Row.of(columns, values) : Row.of(columns, values).withDecimals(ofNumbers);
        }
        @Nullable Object[] numbers = new Object[values.length];
        for (int i = 0; i < values.length; i++) {
            numbers[i] = number(i, values[i]);
        }
        return Row.of(columns, numbers).withDecimals((row, i) -> decimal(i, values[i]));
    }
}
