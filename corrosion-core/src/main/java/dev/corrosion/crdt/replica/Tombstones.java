package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.ScanPosition;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.crdt.TombstoneBatch;
import dev.corrosion.ledger.ExpiredEntries;
import dev.corrosion.ledger.Heads;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records of deleted rows, and the state that remains after they are collected: the {@link Horizon}, and the epoch that
 * decides what may be collected next. The caller decides when, see docs/internals/tombstones.md.
 *
 * <p>On the writer thread, inside the caller's transaction.
 */
public final class Tombstones {

    private static final String EPOCH_START = "epoch_start";
    private static final String SERVED = "served";
    private static final String BACKED_UP = "backed_up";
    private static final String INCOMPLETE = "incomplete_millis";

    private static final List<String> TABLES = List.of(
            "__corrosion_horizon (actor BLOB PRIMARY KEY NOT NULL, version INTEGER NOT NULL)",
            "__corrosion_floor (name TEXT PRIMARY KEY NOT NULL, cl INTEGER NOT NULL)",
            "__corrosion_epoch (actor BLOB PRIMARY KEY NOT NULL, version INTEGER NOT NULL)");

    private final Connection connection;
    private final PreparedStatements statements;
    private final ReplicatedTables catalog;
    private final long self;
    private final Note noteOwnVersion;
    private final TombstoneScan scan;
    private final Actors actors;

    /** Stores the last local version where it can be found after its record is deleted. */
    interface Note {
        void run() throws SQLException;
    }

    /**
     * Point that all members must reach before tombstones behind it are collected.
     *
     * @param passed by actor, the version up to which everything was applied here at the start
     * @param startedAt start time by the local clock, in milliseconds since 1970
     */
    public record Epoch(Map<ActorId, Long> passed, long startedAt) {

        public Epoch {
            passed = Heads.copyOf(passed);
        }
    }

    Tombstones(
            Connection connection,
            PreparedStatements statements,
            ReplicatedTables catalog,
            Actors actors,
            long self,
            Note noteOwnVersion) {
        this.connection = connection;
        this.statements = statements;
        this.catalog = catalog;
        this.self = self;
        this.noteOwnVersion = noteOwnVersion;
        this.actors = actors;
        this.scan = new TombstoneScan(statements, catalog, actors);
    }

    /** Creates missing tables. */
    static void prepare(Connection connection) throws SQLException {
        for (String table : TABLES) {
            PlainSql.execute(connection, "CREATE TABLE IF NOT EXISTS " + table + " WITHOUT ROWID");
        }
        for (long table : PlainSql.list(connection, "SELECT id FROM __corrosion_table", row -> row.getLong(1))) {
            ClockTables.dropTombstoneIndex(connection, table);
        }
    }

    /**
     * Returns the causal length with which a row with an unknown key starts: odd, and above that of every collected
     * tombstone.
     */
    static long birth(Connection connection, String table) throws SQLException {
        Long floor = PlainSql.numberOrNull(connection, "SELECT cl FROM __corrosion_floor WHERE name = ?", table);
        return floor == null ? 1 : above(floor);
    }

    private static long above(long floor) {
        return floor + 1 + (floor & 1);
    }

    /** Returns the horizon of collected tombstones. */
    public Horizon horizon() throws SQLException {
        return horizon(statements);
    }

    static Horizon horizon(PreparedStatements statements) throws SQLException {
        Map<String, Long> floors = new HashMap<>();
        statements.forEach(
                "SELECT name, cl FROM __corrosion_floor", row -> floors.put(row.getString(1), row.getLong(2)));
        return new Horizon(versions(statements, "__corrosion_horizon"), floors);
    }

    private static Map<ActorId, Long> versions(PreparedStatements statements, String table) throws SQLException {
        Map<ActorId, Long> versions = new HashMap<>();
        statements.forEach(
                "SELECT actor, version FROM " + table,
                row -> versions.put(ActorId.of(row.getBytes(1)), row.getLong(2)));
        return versions;
    }

    /** Returns the stored epoch; without one, an epoch from 1970 in which no versions were applied. */
    public Epoch epoch() throws SQLException {
        Long startedAt = InternalTables.meta(connection, EPOCH_START);
        return new Epoch(versions(statements, "__corrosion_epoch"), startedAt == null ? 0 : startedAt);
    }

    /** Stores the epoch, so that it survives a restart. */
    public void keep(Epoch epoch) throws SQLException {
        InternalTables.putMeta(connection, EPOCH_START, epoch.startedAt());
        statements.update("DELETE FROM __corrosion_epoch");
        for (Map.Entry<ActorId, Long> entry : epoch.passed().entrySet()) {
            statements.update(
                    "INSERT INTO __corrosion_epoch VALUES (?, ?)",
                    entry.getKey().bytes(),
                    entry.getValue());
        }
    }

    /** Returns whether {@link #served} was ever called. */
    public boolean hasServed() throws SQLException {
        return InternalTables.meta(connection, SERVED) != null;
    }

    /** Records that a peer was allowed to fetch versions from this database. */
    public void served() throws SQLException {
        InternalTables.putMeta(connection, SERVED, 1);
    }

    /** Returns whether {@link #backedUp} was ever called. */
    public boolean hasBackup() throws SQLException {
        return InternalTables.meta(connection, BACKED_UP) != null;
    }

    /** Records that a backup was made before this database had a horizon. */
    public void backedUp() throws SQLException {
        InternalTables.putMeta(connection, BACKED_UP, 1);
    }

    /** Returns for how long nodes have run with this content while it lacked versions below its horizon. */
    public Duration incompleteFor() throws SQLException {
        Long millis = InternalTables.meta(connection, INCOMPLETE);
        return Duration.ofMillis(millis == null ? 0 : millis);
    }

    /** Stores the value of {@link #incompleteFor}. */
    public void keepIncompleteFor(Duration time) throws SQLException {
        InternalTables.putMeta(connection, INCOMPLETE, time.toMillis());
    }

    /**
     * Returns how far the horizon must reach before the tombstones up to these versions may be deleted, according to
     * the next row records. Read-only.
     *
     * @param from start of the batch, {@link ScanPosition#START} for the first
     * @param records maximum number of records to scan
     */
    public TombstoneBatch<Horizon> reach(Map<ActorId, Long> upTo, ScanPosition from, int records) throws SQLException {
        return scan.reach(upTo, from, records);
    }

    /**
     * Extends the horizon to include this one. Rows with unknown keys start above it from now on.
     *
     * @return what a new generation has removed from the horizon
     */
    public ExpiredEntries extend(Horizon horizon) throws SQLException {
        Horizon before = horizon();
        Horizon after = before.join(horizon);
        ExpiredEntries expired = after.expired(before);
        if (expired.isEmpty()) {
            store(after, before);
        } else {
            statements.update("DELETE FROM __corrosion_horizon");
            statements.update("DELETE FROM __corrosion_floor");
            store(after, Horizon.NONE);
        }
        if (horizon.floors().entrySet().stream()
                .anyMatch(floor -> floor.getValue() > before.floors().getOrDefault(floor.getKey(), 0L))) {
            catalog.resume(connection); // the floors are in the triggers
        }
        return expired;
    }

    /** Stores the entries that are not stored yet. */
    private void store(Horizon horizon, Horizon stored) throws SQLException {
        for (Map.Entry<ActorId, Long> entry : horizon.versions().entrySet()) {
            if (!entry.getValue().equals(stored.versions().get(entry.getKey()))) {
                statements.update(
                        "INSERT OR REPLACE INTO __corrosion_horizon VALUES (?, ?)",
                        entry.getKey().bytes(),
                        entry.getValue());
            }
        }
        for (Map.Entry<String, Long> entry : horizon.floors().entrySet()) {
            if (!entry.getValue().equals(stored.floors().get(entry.getKey()))) {
                statements.update(
                        "INSERT OR REPLACE INTO __corrosion_floor VALUES (?, ?)", entry.getKey(), entry.getValue());
            }
        }
    }

    /** Returns whether a row, a cell or a tombstone has its last change from this actor. */
    public boolean hasRecords(ActorId actor) throws SQLException {
        return new ActorRecords(statements, catalog, scan).exist(actor);
    }

    /**
     * Deletes the numbers of actors that have been forgotten. Only while the database is being opened, since numbers
     * are cached later.
     *
     * @param known actors in the ledger
     */
    public void dropNumbers(Set<ActorId> known) throws SQLException {
        new ActorRecords(statements, catalog, scan).dropNumbers(known);
        actors.forget();
    }

    /** Removes a forgotten actor from the epoch. */
    public void forget(ActorId actor) throws SQLException {
        statements.update("DELETE FROM __corrosion_epoch WHERE actor = ?", actor.bytes());
    }

    /**
     * Deletes what is left of the tombstones of these actors.
     *
     * @param upTo by actor, the last version whose tombstones are deleted
     */
    public void dropRest(Map<ActorId, Long> upTo) throws SQLException {
        new ActorRecords(statements, catalog, scan).dropTombstones(upTo);
        noteOwnVersion.run();
    }

    /**
     * Deletes tombstones covered by this horizon among the next row records, with everything stored for their rows.
     *
     * @param covered result of {@link #reach}, to which the horizon must have been {@link #extend}ed
     * @param from start of the batch, {@link ScanPosition#START} for the first
     * @param records maximum number of records to scan
     * @return number of deleted tombstones
     */
    public TombstoneBatch<Integer> drop(Horizon covered, ScanPosition from, int records) throws SQLException {
        TombstoneBatch<Integer> batch = scan.drop(covered, from, records);
        if (batch.found() > 0) {
            noteOwnVersion.run();
        }
        return batch;
    }

    /**
     * Raises the causal length of existing rows above the floor, as changes of this actor, inside a recording. For a
     * database that was written before it met other nodes: it did not know the floors, and its rows must count as
     * inserted now. The cells keep their column versions (W4), and the rows their {@link RowHistory}, since a copy of the
     * file may still bring changes to them.
     */
    public void liftOwnRows() throws SQLException {
        for (ReplicatedTable table : catalog.current()) {
            ClockTables clock = new ClockTables(table);
            long birth = birth(connection, table.name());
            String stamp = "actor = " + self + ", version = " + Triggers.VERSION + "(), ts = ";
            String below = "r.cl % 2 = 1 AND r.cl < " + birth + " AND NOT (" + clock.isHidden() + ")";
            String lifted =
                    "r.cl = " + birth + " AND r.actor = " + self + " AND r.version = " + Triggers.VERSION + "()";
            String seqs = Triggers.SEQ + "(" + table.id() + ", ";
            String history = RowHistory.sql(Triggers.TS + "()", "r.cl", actors.actor(self), "coalesce(r.version, 0)");
            if (statements.update("UPDATE " + clock.rows() + " AS r SET cl = " + birth + ", " + stamp + history
                            + ", seq = " + seqs + (1 + clock.width()) + ") + (n > 0) WHERE " + below)
                    == 0) {
                continue;
            }
            statements.update("DELETE FROM " + clock.cells() + " AS c WHERE col = " + ClockTables.SENTINEL
                    + " AND EXISTS (SELECT 1 FROM " + clock.rows() + " r WHERE " + clock.sameKeys("r.", "c.") + " AND "
                    + lifted + ")");
            statements.update("UPDATE " + clock.cells() + " AS c SET " + stamp + "r.ts || " + SumBase.sql("c.ts")
                    + ", seq = r.seq - (r.n > 0) + 1 + c.col FROM " + clock.rows() + " r WHERE "
                    + clock.sameKeys("r.", "c.") + " AND " + lifted);
            // The cells of columns that the table lacks (A2), if they are of the life that the history names.
            statements.update(
                    "UPDATE " + ParkedChanges.TABLE + " AS p SET cl = r.cl, " + stamp + "r.ts || " + SumBase.sql("p.ts")
                            + ", seq = " + seqs
                            + "1) FROM "
                            + clock.rows() + " r WHERE p.tbl = ? AND p.pk = " + Triggers.MOVED + "(" + clock.keys("r.")
                            + ") AND "
                            + lifted + " AND instr(r.ts, '/' || p.cl || '/')",
                    table.name());
        }
    }
}
