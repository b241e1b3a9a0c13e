package dev.corrosion.store.sqlite.rewrite;

import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** A function of SQLite whose arguments and result may have any storage class. */
public abstract class ValueFunction extends Function {

    /** Returns an argument as null, Long, Double, String or byte[]. The driver returns null for an empty BLOB. */
    public final @Nullable Object value(int index) throws SQLException {
        return switch (value_type(index)) {
            case Codes.SQLITE_INTEGER -> value_long(index);
            case Codes.SQLITE_FLOAT -> value_double(index);
            case Codes.SQLITE_TEXT -> value_text(index);
            case Codes.SQLITE_BLOB -> Objects.requireNonNullElse(value_blob(index), new byte[0]);
            default -> null;
        };
    }

    /** Sets the result, which is NULL otherwise. A value of any other type becomes its text. */
    protected final void answer(@Nullable Object value) throws SQLException {
        if (value instanceof Long whole) {
            result(whole.longValue());
        } else if (value instanceof Double real) {
            result(real.doubleValue());
        } else if (value instanceof byte[] bytes) {
            result(bytes);
        } else if (value != null) {
            result(value.toString());
        }
    }
}
