package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
        Long number = Actors.find(statements, actor);
        if (number == null) {
            return false;
        }
        List<String> clocks = new ArrayList<>(List.of(ParkedChanges.TABLE));
        for (ReplicatedTable table : catalog.current()) {
            clocks.add(ClockTables.rows(table.id()));
            clocks.add(ClockTables.cells(table.id()));
        }
        for (String clock : clocks) {
            if (statements.exists("SELECT 1 FROM " + clock + " WHERE actor = ? LIMIT 1", number)) {
                return true;
            }
        }
        return false;
    }

    /** Deletes the numbers of actors without records, except for these actors. */
    void dropNumbers(Set<ActorId> kept) throws SQLException {
        String select = "SELECT actor FROM __corrosion_actor WHERE id NOT IN (SELECT value FROM __corrosion_meta)";
        for (ActorId actor : statements.list(select, row -> ActorId.of(row.getBytes(1)))) {
            if (!kept.contains(actor) && !exist(actor)) {
                statements.update("DELETE FROM __corrosion_actor WHERE actor = ?", actor.bytes());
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
            Long number = Actors.find(statements, entry.getKey());
            if (number != null) {
                numbered.put(number, entry.getValue());
                String parked =
                        "DELETE FROM " + ParkedChanges.TABLE + " WHERE actor = ? AND version <= ? AND cl % 2 = 0";
                statements.update(parked, number, entry.getValue());
            }
        }
        for (ReplicatedTable table : catalog.current()) {
            scan.drop(table, numbered);
        }
    }
}
