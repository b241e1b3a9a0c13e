package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Number of records of a table. Counting takes time proportional to the size of the table.
 *
 * @param rows existing rows
 * @param tombstones records of deleted rows
 */
public record RecordCount(long rows, long tombstones) {

    public static RecordCount read(Connection connection, ReplicatedTable table) throws SQLException {
        return new RecordCount(
                PlainSql.number(connection, "SELECT count(*) FROM " + SqlNames.quote(table.name())),
                tombstones(connection, table));
    }

    /** Counts the tombstones only. */
    public static long tombstones(Connection connection, ReplicatedTable table) throws SQLException {
        return PlainSql.number(
                connection, "SELECT count(*) FROM " + ClockTables.rows(table.id()) + " WHERE cl % 2 = 0");
    }
}
