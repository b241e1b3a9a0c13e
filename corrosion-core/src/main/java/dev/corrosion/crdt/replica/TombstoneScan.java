package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.ScanPosition;
import dev.corrosion.crdt.TombstoneBatch;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds tombstones by scanning the records of all rows: table by table, in key order, in batches. An index would find
 * them directly, but would cost every deletion a write. A batch belongs to one table and may be empty.
 */
final class TombstoneScan {

    private record Found(long actor, long version, long seq) {}

    private final PreparedStatements statements;
    private final ReplicatedTables catalog;
    private final Actors actors;
    private final ParkedTombstones parkedTombstones;

    TombstoneScan(PreparedStatements statements, ReplicatedTables catalog, Actors actors) {
        this.statements = statements;
        this.catalog = catalog;
        this.actors = actors;
        this.parkedTombstones = new ParkedTombstones(statements, actors);
    }

    /** See {@link Tombstones#reach}. */
    TombstoneBatch<Horizon> reach(Map<ActorId, Long> upTo, ScanPosition from, int records) throws SQLException {
        ClockRange range = range(from, records, table -> true);
        if (range == null) {
            return parkedTombstones.reach(upTo, from, records);
        }
        Map<ActorId, Long> versions = new HashMap<>();
        Map<String, Long> floors = new HashMap<>();
        try (ResultSet row = range.tombstones(statements, "actor, version, cl")) {
            while (row.next()) {
                ActorId actor = actors.actor(row.getLong(1));
                long version = row.getLong(2);
                if (version <= upTo.getOrDefault(actor, 0L)) {
                    versions.merge(actor, version, Math::max);
                    floors.merge(range.table().name(), row.getLong(3), Math::max);
                }
            }
        }
        return new TombstoneBatch<>(new Horizon(versions, floors), range.next());
    }

    /** See {@link Tombstones#drop}. */
    TombstoneBatch<Integer> drop(Horizon covered, ScanPosition from, int records) throws SQLException {
        ClockRange range = range(from, records, table -> covered.floors().containsKey(table.name()));
        if (range == null) {
            return parkedTombstones.drop(covered, from, records);
        }
        List<Found> found = covered(covered, range);
        // Through the index of changes, so that no key has to leave SQLite.
        String delete = "DELETE FROM " + range.rows() + " INDEXED BY " + range.rows()
                + "_version WHERE actor = ? AND version = ? AND seq = ? AND cl <= ? AND " + ClockTables.IS_TOMBSTONE;
        long floor = covered.floor(range.table().name());
        int dropped = 0;
        for (Found tombstone : found) {
            dropped += statements.update(delete, tombstone.actor(), tombstone.version(), tombstone.seq(), floor);
        }
        return new TombstoneBatch<>(dropped, range.next());
    }

    /**
     * Deletes the tombstones of actors in a table.
     *
     * @param upTo by number of the actor, the last version whose tombstones are deleted
     */
    void drop(ReplicatedTable table, Map<Long, Long> upTo) throws SQLException {
        ClockTables clock = new ClockTables(table);
        String own = " FROM " + clock.rows() + " INDEXED BY " + clock.rows()
                + "_version WHERE actor = ? AND version <= ?" + " AND " + ClockTables.IS_TOMBSTONE;
        boolean parked = ParkedChanges.exist(statements, table.name());
        for (Map.Entry<Long, Long> actor : upTo.entrySet()) {
            if (parked) {
                String select = "SELECT cl, " + clock.keys() + own;
                try (ResultSet row = statements.query(select, actor.getKey(), actor.getValue())) {
                    while (row.next()) {
                        dropParked(table, SqlValues.readAll(row, 2, table.key().size()), row.getLong(1));
                    }
                }
            }
            statements.update("DELETE" + own, actor.getKey(), actor.getValue());
        }
    }

    private List<Found> covered(Horizon horizon, ClockRange range) throws SQLException {
        ReplicatedTable table = range.table();
        boolean parked = ParkedChanges.exist(statements, table.name());
        List<Found> found = new ArrayList<>();
        try (ResultSet row = range.tombstones(
                statements, "actor, version, cl, seq" + (parked ? ", " + new ClockTables(table).keys() : ""))) {
            while (row.next()) {
                long actor = row.getLong(1);
                long version = row.getLong(2);
                long cl = row.getLong(3);
                if (horizon.covers(table.name(), cl, actors.actor(actor), version)) {
                    found.add(new Found(actor, version, row.getLong(4)));
                    if (parked) {
                        dropParked(table, SqlValues.readAll(row, 5, table.key().size()), cl);
                    }
                }
            }
        }
        return found;
    }

    /** Returns the next records of the first wanted table from this position on, or null if there is none. */
    private @Nullable ClockRange range(ScanPosition from, int records, Predicate<ReplicatedTable> wanted)
            throws SQLException {
        ReplicatedTable table = catalog.current().stream()
                .filter(known -> known.id() >= from.table() && wanted.test(known))
                .min(Comparator.comparingLong(ReplicatedTable::id))
                .orElse(null);
        return table == null ? null : ClockRange.of(statements, table, from, records);
    }

    /** Deletes stored cells of unknown columns of a deleted row: without its tombstone they would bring it back. */
    private void dropParked(ReplicatedTable table, List<@Nullable Object> key, long cl) throws SQLException {
        ParkedChanges.dropRow(statements, table.name(), PackedKey.pack(key), cl);
    }
}
