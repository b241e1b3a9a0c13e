package dev.corrosion.crdt;

import dev.corrosion.ActorId;
import dev.corrosion.store.PreparedStatements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Records of single actors in all clock tables. On the writer thread, inside the caller's transaction. */
final class ActorRecords {

    private final PreparedStatements statements;
    private final ReplicatedTables catalog;
    private final TombstoneScan scan;

    ActorRecords(PreparedStatements statements, ReplicatedTables catalog, TombstoneScan scan) {
        this.statements = statements;
        this.catalog = catalog;
        this.scan = scan;
    }

    /** Returns whether a row, a cell or a tombstone has its last change from this actor. */
    boolean exist(ActorId actor) throws SQLException {
        Long number = number(statements, actor);
        if (number == null) {
            return false;
        }
        List<String> clocks = new ArrayList<>(List.of(DeferredChanges.TABLE));
        for (ReplicatedTable table : catalog.current()) {
            clocks.add(ClockTables.rows(table.id()));
            clocks.add(ClockTables.cells(table.id()));
        }
        for (String clock : clocks) {
            PreparedStatement select = statements.get("SELECT 1 FROM " + clock + " WHERE actor = ? LIMIT 1");
            select.setLong(1, number);
            try (ResultSet row = select.executeQuery()) {
                if (row.next()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Deletes the numbers of actors without records, except for these actors. */
    void dropNumbers(Set<ActorId> kept) throws SQLException {
        List<ActorId> unused = new ArrayList<>();
        try (ResultSet rows = statements
                .get("SELECT actor FROM __corrosion_actor WHERE id NOT IN (SELECT value FROM __corrosion_meta)")
                .executeQuery()) {
            while (rows.next()) {
                ActorId actor = ActorId.of(rows.getBytes(1));
                if (!kept.contains(actor)) {
                    unused.add(actor);
                }
            }
        }
        for (ActorId actor : unused) {
            if (!exist(actor)) {
                PreparedStatement delete = statements.get("DELETE FROM __corrosion_actor WHERE actor = ?");
                delete.setBytes(1, actor.bytes());
                delete.executeUpdate();
            }
        }
    }

    /**
     * Deletes the remaining tombstones of these actors.
     *
     * @param upTo by actor, the last version whose tombstones are deleted
     */
    void dropTombstones(Map<ActorId, Long> upTo) throws SQLException {
        Map<Long, Long> numbered = new HashMap<>();
        for (Map.Entry<ActorId, Long> entry : upTo.entrySet()) {
            Long number = number(statements, entry.getKey());
            if (number != null) {
                numbered.put(number, entry.getValue());
                PreparedStatement parked = statements.get(
                        "DELETE FROM " + DeferredChanges.TABLE + " WHERE actor = ? AND version <= ? AND cl % 2 = 0");
                parked.setLong(1, number);
                parked.setLong(2, entry.getValue());
                parked.executeUpdate();
            }
        }
        for (ReplicatedTable table : catalog.current()) {
            scan.drop(table, numbered);
        }
    }

    /** Returns the number of an actor, without assigning one. */
    static @Nullable Long number(PreparedStatements statements, ActorId actor) throws SQLException {
        PreparedStatement select = statements.get("SELECT id FROM __corrosion_actor WHERE actor = ?");
        select.setBytes(1, actor.bytes());
        try (ResultSet row = select.executeQuery()) {
            return row.next() ? (Long) row.getLong(1) : null;
        }
    }
}
