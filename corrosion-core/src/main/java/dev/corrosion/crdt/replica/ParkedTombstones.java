package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.ScanPosition;
import dev.corrosion.crdt.TombstoneBatch;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The last part of a {@link TombstoneScan}: tombstones among the {@link ParkedChanges}. */
final class ParkedTombstones {

    /** Number of the table in a {@link ScanPosition}, after all replicated ones. */
    private static final long POSITION = Long.MAX_VALUE;

    private final PreparedStatements statements;
    private final Actors actors;

    ParkedTombstones(PreparedStatements statements, Actors actors) {
        this.statements = statements;
        this.actors = actors;
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Tombstone(String table, byte[] pk, long cl, ActorId actor, long version) {}

    /** See {@link Tombstones#reach}. */
    TombstoneBatch<Horizon> reach(Map<ActorId, Long> upTo, ScanPosition from, int records) throws SQLException {
        TombstoneBatch<List<Tombstone>> batch = scan(upTo, from, records);
        Map<ActorId, Long> versions = new HashMap<>();
        Map<String, Long> floors = new HashMap<>();
        for (Tombstone tombstone : batch.found()) {
            versions.merge(tombstone.actor(), tombstone.version(), Math::max);
            floors.merge(tombstone.table(), tombstone.cl(), Math::max);
        }
        return new TombstoneBatch<>(new Horizon(versions, floors), batch.next());
    }

    /** See {@link Tombstones#drop}. */
    TombstoneBatch<Integer> drop(Horizon covered, ScanPosition from, int records) throws SQLException {
        if (covered.isNone()) {
            return new TombstoneBatch<>(0, null);
        }
        TombstoneBatch<List<Tombstone>> batch = scan(covered.versions(), from, records);
        int dropped = 0;
        for (Tombstone tombstone : batch.found()) {
            if (tombstone.cl() <= covered.floor(tombstone.table())) {
                ParkedChanges.dropRow(statements, tombstone.table(), tombstone.pk(), tombstone.cl());
                dropped++;
            }
        }
        return new TombstoneBatch<>(dropped, batch.next());
    }

    private TombstoneBatch<List<Tombstone>> scan(Map<ActorId, Long> upTo, ScanPosition from, int records)
            throws SQLException {
        // With min(), SQLite takes the other columns from that record. A tombstone has removed all earlier lives.
        PreparedStatement select = statements.get("SELECT tbl, pk, min(cl), actor, version FROM " + ParkedChanges.TABLE
                + " WHERE (tbl, pk) > (+CAST(? AS TEXT), ?) GROUP BY tbl, pk ORDER BY tbl, pk LIMIT ?");
        for (int i = 0; i < 2; i++) {
            SqlValues.bind(
                    select, i + 1, from.table() == POSITION ? from.key().get(i).value() : "");
        }
        select.setInt(3, records);
        List<Tombstone> found = new ArrayList<>();
        ScanPosition next = null;
        try (ResultSet row = select.executeQuery()) {
            for (int read = 1; row.next(); read++) {
                ActorId actor = actors.actor(row.getLong(4));
                if (row.getLong(3) % 2 == 0 && row.getLong(5) <= upTo.getOrDefault(actor, 0L)) {
                    found.add(new Tombstone(row.getString(1), row.getBytes(2), row.getLong(3), actor, row.getLong(5)));
                }
                if (read == records) {
                    next = new ScanPosition(
                            POSITION,
                            List.of(
                                    new ScanPosition.Part(row.getBytes(1), true),
                                    new ScanPosition.Part(row.getBytes(2), false)));
                }
            }
        }
        return new TombstoneBatch<>(found, next);
    }
}
