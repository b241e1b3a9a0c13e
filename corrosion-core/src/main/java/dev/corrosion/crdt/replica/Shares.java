package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.CellName;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Share;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads and writes the {@link Share}s of cells, which are among the {@link ParkedChanges}. On the writer thread. */
final class Shares {

    /** Follows each character of the end of a name. */
    private static final String END = "~";

    private static final String OF_NAMES =
            " FROM " + ParkedChanges.TABLE + " WHERE tbl = ? AND pk = ? AND cid >= ? AND cid < ?";

    private Shares() {}

    /**
     * Returns the shares of a cell in one life of its row, sorted by name.
     *
     * @param prefix how their names begin
     */
    static List<Share> read(PreparedStatements statements, CellName cell, long cl, String prefix) throws SQLException {
        List<Share> shares = new ArrayList<>();
        statements.forEach(
                "SELECT cid, val" + OF_NAMES + " AND cl = ? ORDER BY cid",
                row -> {
                    Share share = Share.parse(cell.column(), row.getString(1), row.getString(2));
                    if (share != null) {
                        shares.add(share);
                    }
                },
                cell.table(),
                cell.key().packed(),
                prefix,
                prefix + END,
                cl);
        return shares;
    }

    /** Deletes the earlier shares of the rows that a version has inserted again in the same life (W2). */
    static void deleteReplaced(PreparedStatements statements, ReplicatedTable table, long actor, long version)
            throws SQLException {
        if (table.options().latestWriteWins() && ParkedChanges.exist(statements, table.name())) {
            ClockTables clock = new ClockTables(table);
            statements.update(
                    "DELETE FROM " + ParkedChanges.TABLE + " WHERE tbl = ?1 AND pk IN (SELECT " + Triggers.PACKED + "("
                            + clock.keys() + ") FROM " + clock.rows() + " WHERE actor = ?2 AND version = ?3) AND "
                            + Share.isShareSql("cid") + " AND NOT (actor = ?2 AND version = ?3)",
                    table.name(),
                    actor,
                    version);
        }
    }

    /** Deletes all shares of a cell. The length tells them from those of a column whose name begins alike. */
    static void deleteAll(PreparedStatements statements, CellName cell) throws SQLException {
        String prefix = Share.prefix(cell.column());
        statements.update(
                "DELETE" + OF_NAMES + " AND length(cid) = length(?3) + " + Share.OWNER_LENGTH,
                cell.table(),
                cell.key().packed(),
                prefix,
                prefix + END);
    }

    /** Deletes the shares that are not among those to keep, and returns whether there were any. */
    static boolean deleteOthers(PreparedStatements statements, CellName cell, List<Share> all, List<Share> kept)
            throws SQLException {
        if (all.size() == kept.size()) {
            return false;
        }
        Set<Share> staying = new HashSet<>(kept);
        for (Share share : all) {
            if (!staying.contains(share)) {
                ParkedChanges.remove(statements, new CellName(cell.table(), cell.key(), share.name()));
            }
        }
        return true;
    }
}
