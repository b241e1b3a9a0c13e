package dev.corrosion.values.internal;

import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A result of a node's DataSource, whose {@code getObject} makes JDBC's types of times. Servers pass on the stored texts instead. */
public interface PlainResult extends ResultSet {

    @Nullable Object getPlainObject(int column) throws SQLException;

    /** Like {@link ResultSet#getObject(int)} of any result, but a time stays the text that is stored. */
    static @Nullable Object object(ResultSet rows, int column) throws SQLException {
        return rows instanceof PlainResult own ? own.getPlainObject(column) : rows.getObject(column);
    }
}
