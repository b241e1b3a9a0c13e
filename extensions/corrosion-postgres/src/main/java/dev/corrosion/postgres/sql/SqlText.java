package dev.corrosion.postgres.sql;

import dev.corrosion.sql.SqlNames;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Writes values for SQLite. */
final class SqlText {

    private SqlText() {}

    /** @param value value of SQLite */
    static String value(@Nullable Object value) {
        if (value == null) {
            return "NULL";
        } else if (value instanceof String text) {
            return SqlNames.literal(text);
        } else if (value instanceof byte[] bytes) {
            return "x'" + HexFormat.of().formatHex(bytes) + '\'';
        } else if (value instanceof Double real && Double.isInfinite(real)) {
            return real > 0 ? "9e999" : "(-9e999)";
        } else if (value instanceof Long number && number == Long.MIN_VALUE) {
            return "(-9223372036854775807-1)";
        }
        String digits = value.toString();
        return digits.startsWith("-") ? '(' + digits + ')' : digits;
    }
}
