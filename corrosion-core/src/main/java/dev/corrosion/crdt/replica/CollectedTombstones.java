package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps tombstones below the horizon out of merges (G6). Nodes drop these at different times, so one that is still
 * stored would delete a row here that stays elsewhere. An instance belongs to one transaction of the writer thread.
 */
public final class CollectedTombstones {

    private static final String COVERED = "version <= (SELECT h.version FROM __corrosion_actor a"
            + " JOIN __corrosion_horizon h ON h.actor = a.actor WHERE a.id = r.actor)";

    private final PreparedStatements statements;
    private final ReplicatedTables catalog;
    private final OwnActor own;
    private final Map<String, Long> floors = new HashMap<>();
    private final Map<ActorId, Long> horizons = new HashMap<>();

    CollectedTombstones(PreparedStatements statements, ReplicatedTables catalog, OwnActor own) {
        this.statements = statements;
        this.catalog = catalog;
        this.own = own;
    }

    /** Returns the SQL that selects the causal length of a row if its tombstone is below the horizon, apart from the floor. */
    static String select(ClockTables clock) {
        return "SELECT cl FROM " + clock.rows() + " r WHERE " + clock.isKey("") + " AND " + ClockTables.IS_TOMBSTONE
                + " AND r." + COVERED;
    }

    /** Drops the collected tombstones of the rows that these changes concern, and returns the changes without such tombstones. */
    public List<Change> remove(List<Change> changes) throws SQLException {
        List<Change> rest = new ArrayList<>(changes.size());
        Change checked = null;
        for (Change change : changes) {
            if (change.cl() <= floor(change.table())) {
                if (isCollected(change)) {
                    continue;
                }
                if (checked == null || !checked.isOfSameRow(change)) {
                    dropStored(change.table(), change.pk());
                    checked = change;
                }
            }
            rest.add(change);
        }
        return rest;
    }

    long floor(String table) throws SQLException {
        Long floor = floors.get(table);
        if (floor == null) {
            floor = statements.number("SELECT coalesce(max(cl), 0) FROM __corrosion_floor WHERE name = ?", table);
            floors.put(table, floor);
        }
        return floor == null ? 0 : floor;
    }

    /** Returns whether a change is a tombstone below the horizon. */
    boolean isCollected(Change change) throws SQLException {
        if (change.cl() % 2 == 1 || change.cl() > floor(change.table())) {
            return false;
        }
        Long horizon = horizons.get(change.site());
        if (horizon == null) {
            String select = "SELECT version FROM __corrosion_horizon WHERE actor = ?";
            horizon = Objects.requireNonNullElse(
                    statements.number(select, change.site().bytes()), -1L);
            horizons.put(change.site(), horizon);
        }
        return change.dbVersion() <= horizon;
    }

    private void dropStored(String name, byte[] pk) throws SQLException {
        UserTable table = catalog.writable(statements, name);
        List<@Nullable Object> key = table == null || table.changes().hasOtherKey(pk)
                ? null
                : table.clock().fittingKey(pk);
        Long cl = table == null || key == null
                ? statements.number(
                        "SELECT cl FROM " + ParkedChanges.TABLE + " r WHERE tbl = ? AND pk = ? AND cl % 2 = 0 AND r."
                                + COVERED,
                        name,
                        pk)
                : statements.number(table.selectCollected(), key.toArray());
        if (cl != null && cl <= floor(name)) {
            ParkedChanges.dropRow(statements, name, pk, cl);
            if (table != null && key != null) {
                new RowClock(statements, table.clock(), key, true).delete();
            }
            own.noteVersion();
        }
    }
}
