package dev.corrosion.postgres.catalog;

import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/** Inserts rows into a table of the catalogue. Columns that are not named get their defaults. */
final class Rows implements AutoCloseable {

    private final PreparedStatement insert;

    /** @param columns names, separated by commas */
    Rows(Connection connection, String table, String columns) throws SQLException {
        int count = columns.split(",", -1).length;
        this.insert = PlainSql.prepare(
                connection,
                "INSERT INTO pg_catalog." + table + " (" + columns + ") VALUES ("
                        + String.join(", ", Collections.nCopies(count, "?")) + ")");
    }

    void add(@Nullable Object... values) throws SQLException {
        PlainSql.bind(insert, values);
        insert.executeUpdate();
    }

    @Override
    public void close() throws SQLException {
        insert.close();
    }
}
