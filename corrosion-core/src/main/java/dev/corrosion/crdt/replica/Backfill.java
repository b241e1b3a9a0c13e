package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.UnfitRowsException;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.sqlite.SizeLimits;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records the existing rows of a table that becomes replicated, in key order. */
final class Backfill {

    private Backfill() {}

    static void run(Connection connection, ReplicatedTable table, LocalWrites local, long self) throws SQLException {
        String from = " FROM " + SqlNames.quote(table.name());
        if (!exists(connection, "SELECT 1" + from)) {
            return;
        }
        if (!local.isActive()) {
            throw new IllegalStateException(
                    "the table " + table.name() + " has rows: begin a recording before it is made replicated");
        }
        for (String column : table.nullableKey()) {
            if (exists(connection, "SELECT 1" + from + " WHERE " + SqlNames.quote(column) + " IS NULL")) {
                throw new UnfitRowsException("the table " + table.name() + " cannot be replicated: it has rows"
                        + " whose key column " + column + " is NULL; give them a key or delete them");
            }
        }
        for (String column : table.key()) {
            if (table.untyped().contains(column)
                    && exists(connection, "SELECT 1" + from + " WHERE " + Triggers.equalKey(SqlNames.quote(column)))) {
                throw new UnfitRowsException("the table " + table.name() + " cannot be replicated: "
                        + Triggers.equalKeyMessage(table.name(), column));
            }
        }
        requireText(connection, table, from);
        String bytes = Stream.concat(table.key().stream(), table.columns().stream())
                .map(column -> "coalesce(octet_length(" + SqlNames.quote(column) + "), 0)")
                .collect(Collectors.joining(" + "));
        if (exists(connection, "SELECT 1" + from + " WHERE " + bytes + " > " + SizeLimits.MAX_VALUE_BYTES)) {
            throw new UnfitRowsException("the table " + table.name()
                    + " cannot be replicated: it has a row larger"
                    + " than " + SizeLimits.MAX_VALUE_BYTES + " bytes, which no message can carry: store large"
                    + " values elsewhere, or split them");
        }
        ClockTables clock = new ClockTables(table);
        int cells = clock.width();
        long birth = Tombstones.birth(connection, table.name());
        int ahead = cells > 0 && birth > 1 ? 1 : 0;
        // A subquery with its own order, so that the seqs follow the order of the keys (L20).
        PlainSql.update(
                connection,
                "INSERT INTO " + clock.rows() + " (" + clock.keys() + ", " + ClockTables.ROW_COLUMNS
                        + ") SELECT *, " + birth + ", " + cells + ", " + (cells == 0 ? "NULL" : "1") + ", " + self
                        + ", "
                        + Triggers.VERSION + "(), " + Triggers.SEQ + "(" + table.id() + ", "
                        + (Math.max(cells, 1) + ahead)
                        + ") + "
                        + ahead + ", " + LocalWrites.NO_TIMESTAMP + " FROM (SELECT " + Sql.names(table.key()) + from
                        + " ORDER BY "
                        + Sql.names(table.key()) + " LIMIT -1 OFFSET 0)");
    }

    private static void requireText(Connection connection, ReplicatedTable table, String from) throws SQLException {
        String texts = WrittenText.sql("", WrittenText.columns(table));
        try {
            exists(
                    connection,
                    "SELECT 1" + from + " WHERE NOT " + Triggers.RECORDING + "(" + texts + ", " + table.id() + ", "
                            + WrittenText.ALL + ")");
        } catch (SQLException e) {
            throw new UnfitRowsException("the table " + table.name() + " cannot be replicated: " + SqlErrors.reason(e));
        }
    }

    private static boolean exists(Connection connection, String sql) throws SQLException {
        return PlainSql.numberOrNull(connection, sql + " LIMIT 1") != null;
    }
}
