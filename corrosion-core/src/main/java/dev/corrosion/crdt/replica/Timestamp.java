package dev.corrosion.crdt.replica;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Stored form of a change's timestamp, which may be any text (rule T1). A number needs half the space of its digits.
 *
 * @param text original text
 * @param number the same as a number, if it is one in canonical form
 */
record Timestamp(String text, @Nullable Long number) {

    static Timestamp of(String text) {
        try {
            long number = Long.parseLong(text);
            return new Timestamp(text, Long.toString(number).equals(text) ? number : null);
        } catch (NumberFormatException e) {
            return new Timestamp(text, null);
        }
    }

    /** Binds the value; reading the column as text returns the original. */
    void bind(PreparedStatement statement, int index) throws SQLException {
        if (number != null) {
            statement.setLong(index, number);
        } else {
            statement.setString(index, text);
        }
    }
}
