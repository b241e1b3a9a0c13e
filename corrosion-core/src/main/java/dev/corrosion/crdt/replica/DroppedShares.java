package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Share;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.List;

/** Deletes the {@link Share}s of cells that a change of the schema has destroyed. They would bring their sums back with the column. */
final class DroppedShares {

    private DroppedShares() {}

    /** Keeps the shares of the cells that were parked instead. The columns have their wire names. */
    static void delete(PreparedStatements statements, String table, List<String> columns) throws SQLException {
        for (String column : columns) {
            statements.update(
                    "DELETE FROM " + ParkedChanges.TABLE + " AS s WHERE tbl = ?1 AND substr(cid, 1, length(?2)) = ?2"
                            + " AND length(cid) = length(?2) + " + Share.OWNER_LENGTH
                            + " AND NOT EXISTS (SELECT 1 FROM "
                            + ParkedChanges.TABLE + " c WHERE c.tbl = ?1 AND c.pk = s.pk AND c.cid = ?3)",
                    table,
                    Share.prefix(column),
                    column);
        }
    }
}
