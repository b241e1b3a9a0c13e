package dev.corrosion.crdt;

import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Number of records of a table. Counting takes time proportional to the size of the table.
 *
 * @param rows existing rows
 * @param tombstones records of deleted rows
 */
public record RecordCount(long rows, long tombstones) {

    public static RecordCount read(Connection connection, ReplicatedTable table) throws SQLException {
        return new RecordCount(
                count(connection, "SELECT count(*) FROM " + SqlNames.quote(table.name())), tombstones(connection, table));
    }

    /** Counts the tombstones only. */
    public static long tombstones(Connection connection, ReplicatedTable table) throws SQLException {
        return count(connection, "SELECT count(*) FROM " + ClockTables.rows(table.id()) + " WHERE cl % 2 = 0");
    }

    private static long count(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getLong(1) : 0;
        }
    }
}
