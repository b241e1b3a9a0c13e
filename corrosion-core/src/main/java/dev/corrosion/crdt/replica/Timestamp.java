package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.SumBase;
import dev.corrosion.sql.SqlValues;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Stored form of a change's timestamp, which may be any text (rule T1). A number needs half the space of its digits.
 *
 * @param number the text as a number, if it is one in canonical form
 * @param other any other text
 */
record Timestamp(@Nullable Long number, @Nullable String other) {

    static Timestamp of(String text) {
        if (text.indexOf('/') >= 0) {
            return new Timestamp(null, text); // frequent, and faster than the exception
        }
        try {
            long number = Long.parseLong(text);
            return Long.toString(number).equals(text) ? new Timestamp(number, null) : new Timestamp(null, text);
        } catch (NumberFormatException e) {
            return new Timestamp(null, text);
        }
    }

    /** Reads a column. The driver takes several times as long to return a number as text. */
    static Timestamp read(ResultSet rows, int column) throws SQLException {
        return SqlValues.read(rows, column) instanceof Long number
                ? new Timestamp(number, null)
                : of(rows.getString(column));
    }

    /** Returns the number without the base of an increment; null if it has a history, or is another text. */
    @Nullable Long time() {
        return other == null ? number : of(SumBase.removeFrom(other)).number();
    }

    /** Returns whether the last write of its cell was an increment. */
    boolean hasBase() {
        return other != null && SumBase.of(other) != null;
    }

    String text() {
        return other == null ? String.valueOf(number) : other;
    }

    /** Binds the value; reading the column as text returns the original. */
    void bind(PreparedStatement statement, int index) throws SQLException {
        if (number != null) {
            statement.setLong(index, number);
        } else {
            statement.setString(index, other);
        }
    }
}
