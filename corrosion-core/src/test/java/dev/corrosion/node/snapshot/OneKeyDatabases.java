package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ScanPosition;
import dev.corrosion.crdt.replica.ChangeReader;
import dev.corrosion.crdt.replica.ClockTables;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.crdt.replica.RowLookup;
import dev.corrosion.crdt.replica.StoredRow;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Runs the real triggers, merge, collection and transfer on databases that have one key. A database is a value: each
 * step loads it into SQLite, reads the result and rolls back, so histories can branch.
 */
final class OneKeyDatabases implements AutoCloseable {

    private static final String TABLE = "t";
    private static final byte[] KEY = PackedKey.pack(List.of(1L));
    private static final int NODES = 4;

    /** The rows of the table and of its two clock tables. In the clocks, a node's number stands for its actor. */
    record Records(List<List<Object>> row, List<List<Object>> clock, List<List<Object>> cells) {}

    /** @param heads for each node, its versions that this database holds; exchanges are complete, so there are no gaps */
    record State(Records records, List<Long> heads, Horizon horizon) {

        static final State EMPTY =
                new State(new Records(List.of(), List.of(), List.of()), Collections.nCopies(NODES, 0L), Horizon.NONE);

        long cl() {
            return records.clock().isEmpty() ? 0 : (long) records.clock().get(0).get(1);
        }

        boolean hasRow() {
            return !records.row().isEmpty();
        }

        /** Returns a time that is later than all writes which the database has seen. */
        long time() {
            return 1 + heads.stream().mapToLong(Long::longValue).sum();
        }

        long floor() {
            return horizon.floors().getOrDefault(TABLE, 0L);
        }

        Map<ActorId, ActorVersions> holds() {
            Map<ActorId, ActorVersions> holds = new TreeMap<>();
            IntStream.range(0, NODES)
                    .filter(node -> heads.get(node) > 0)
                    .forEach(node -> holds.put(actor(node), new ActorVersions(heads.get(node), RangeSet.EMPTY)));
            return holds;
        }

        boolean hasPassed(Horizon other) {
            return other.isPassedBy(holds(), horizon);
        }

        State withHorizon(Horizon other) {
            return new State(records, heads, horizon.join(other));
        }

        State withHead(int node, long version) {
            List<Long> next = new ArrayList<>(heads);
            next.set(node, Math.max(version, heads.get(node)));
            return new State(records, next, horizon);
        }

        State withVersionsOf(State other) {
            State next = this;
            for (int node = 0; node < NODES; node++) {
                next = next.withHead(node, other.heads.get(node));
            }
            return next;
        }
    }

    /** A replica counts its versions, and has the floor in its triggers. */
    private record Shape(int node, long version, long floor, boolean source) {}

    private final Map<Shape, Open> pool = new HashMap<>();

    static ActorId actor(int node) {
        return new ActorId(new UUID(0, node + 1));
    }

    State write(int node, State state, String sql) throws SQLException {
        try (Open database = load(node, state, false)) {
            database.replica.recorder().begin(Long.toString(state.time()));
            database.statements.update(sql);
            database.replica.recorder().finish();
            return database.read(state);
        }
    }

    /** Inserts the row with the records of a release that lacks the column {@code added}. */
    State insert(int node, State state, long value) throws SQLException {
        try (Open database = load(node, state, false)) {
            database.replica.recorder().begin(Long.toString(state.time()));
            database.statements.update("INSERT INTO t VALUES (1, ?1, ?1, NULL)", value);
            database.replica.recorder().finish();
            database.statements.update("UPDATE " + database.clock + " SET n = 2");
            return database.read(state);
        }
    }

    /** Writes the column {@code added} for the first time, behind other changes of its transaction. */
    State fillAddedColumn(int node, State state) throws SQLException {
        try (Open database = load(node, write(node, state, "UPDATE t SET added = 1"), true)) {
            database.statements.update("UPDATE " + database.cells + " SET seq = 10 WHERE col = 2");
            return database.read(state).withHead(node, state.heads().get(node) + 1);
        }
    }

    /** Collects the tombstone, whatever other nodes have. */
    State collect(int node, State state) throws SQLException {
        try (Open database = load(node, state, false)) {
            Map<ActorId, Long> point = new TreeMap<>();
            state.holds().forEach((actor, versions) -> point.put(actor, versions.head()));
            Tombstones tombstones = database.replica.tombstones(database.connection);
            Horizon reached = tombstones.reach(point, ScanPosition.START, 10).found();
            tombstones.drop(reached, ScanPosition.START, 10);
            return database.read(state.withHorizon(reached));
        }
    }

    /** Collects the tombstone of another key, which the last version of the node has written, or else a new one. */
    static State collectAnother(int node, State state) {
        long collected = state.horizon().versions().getOrDefault(actor(node), 0L);
        long version = Math.max(state.heads().get(node), collected + 1);
        return state.withHead(node, version)
                .withHorizon(new Horizon(Map.of(actor(node), version), Map.of(TABLE, state.floor() + 2)));
    }

    /** Merges the versions that the node lacks. Both must have the same horizon. */
    State fetch(int node, State state, State source) throws SQLException {
        try (Open database = load(node, state, false);
                Open peer = load(0, source, true);
                ChangeReader reader = ChangeReader.of(peer.connection, peer.replica.tables())) {
            reader.nameInserts();
            for (int author = 0; author < NODES; author++) {
                for (long version = state.heads().get(author) + 1;
                        version <= source.heads().get(author);
                        version++) {
                    database.replica
                            .merges()
                            .mergeVersions(
                                    database.connection,
                                    peer.connection,
                                    reader.read(actor(author), version, 0, 1 << 20)
                                            .changes());
                }
            }
            return database.read(state.withVersionsOf(source));
        }
    }

    /** Replaces the database of a node that is behind with a snapshot. */
    State install(int node, State state, State snapshot) throws SQLException {
        State result = snapshot.withVersionsOf(state).withHorizon(state.horizon());
        try (Open own = load(0, state, true);
                Open copy = load(node, result, false)) {
            TransferSide here = new TransferSide(own.connection, own.replica.tables(), state.holds(), state.horizon());
            TransferSide there =
                    new TransferSide(copy.connection, copy.replica.tables(), snapshot.holds(), snapshot.horizon());
            RowTransferRule rule = new RowTransferRule(actor(node), here, there, Duration.ofDays(1));
            Ledger ledger = Ledger.load(copy.connection, actor(node), 0);
            try (LocalChangesTransfer transfer =
                    new LocalChangesTransfer(copy.replica, ledger, here, there, rule, new Unsaved())) {
                transfer.run(true, !snapshot.hasPassed(state.horizon()), Instant.ofEpochMilli(1));
            }
            return copy.read(result);
        }
    }

    StoredRow find(State state) throws SQLException {
        try (Open database = load(0, state, true);
                RowLookup lookup = new RowLookup(database.connection, database.replica.tables())) {
            return lookup.find(TABLE, KEY);
        }
    }

    private static final class Unsaved implements LeftOutRows {
        @Override
        public void add(String table, byte[] pk, StoredRow row) {
            // A row that is only in a file counts as lost.
        }

        @Override
        public long rows() {
            return 0;
        }
    }

    private Open load(int node, State state, boolean source) throws SQLException {
        Shape shape = source
                ? new Shape(0, 0, 0, true)
                : new Shape(node, state.heads().get(node), state.floor(), false);
        Open database = pool.get(shape);
        if (database == null) {
            database = new Open(shape);
            pool.put(shape, database);
        }
        database.load(state);
        return database;
    }

    @Override
    public void close() throws SQLException {
        for (Open database : pool.values()) {
            database.connection.close();
        }
    }

    /** A database in memory. Closing it rolls back what was loaded. */
    private static final class Open implements AutoCloseable {
        private static final String ACTOR_OF_NODE = "(SELECT id FROM nodes WHERE node = ?)";
        private static final String NODE_OF_ACTOR = "(SELECT node FROM nodes WHERE id = actor)";

        private final int node;
        private final Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        private final PreparedStatements statements = new PreparedStatements(connection);
        private final Replica replica;
        private final String clock;
        private final String cells;

        Open(Shape shape) throws SQLException {
            node = shape.node();
            replica = Replica.offline(actor(node));
            replica.configure(connection);
            statements.update("BEGIN");
            Ledger.createTables(connection);
            replica.recorder().begin("1");
            PlainSql.execute(connection, "CREATE TABLE t (k INTEGER PRIMARY KEY, other, updated, added)");
            replica.schema().adopt(connection, TABLE);
            replica.recorder().finish();
            replica.own().advanceTo(connection, shape.version());
            replica.tombstones(connection).extend(new Horizon(Map.of(), Map.of(TABLE, shape.floor())));
            PlainSql.execute(connection, "CREATE TEMP TABLE nodes (node, id)");
            for (int other = 0; other < NODES; other++) {
                byte[] actor = actor(other).bytes();
                statements.update("INSERT OR IGNORE INTO __corrosion_actor (actor) VALUES (?)", actor);
                statements.update(
                        "INSERT INTO nodes SELECT ?, id FROM __corrosion_actor WHERE actor = ?", other, actor);
            }
            statements.update("COMMIT");
            replica.committed();
            clock = ClockTables.rows(replica.tables().get(0).id());
            cells = ClockTables.cells(replica.tables().get(0).id());
        }

        void load(State state) throws SQLException {
            statements.update("BEGIN");
            replica.recorder().begin("1");
            insert("t VALUES (?, ?, ?, ?)", state.records().row());
            replica.rolledBack(); // the row stays, but takes no version
            statements.update("DELETE FROM " + clock);
            insert(
                    clock + " VALUES (?, ?, ?, ?, " + ACTOR_OF_NODE + ", ?, ?, ?)",
                    state.records().clock());
            insert(
                    cells + " VALUES (?, ?, ?, " + ACTOR_OF_NODE + ", ?, ?, ?)",
                    state.records().cells());
            for (Map.Entry<ActorId, Long> entry : state.horizon().versions().entrySet()) {
                statements.update(
                        "INSERT INTO __corrosion_horizon VALUES (?, ?)",
                        entry.getKey().bytes(),
                        entry.getValue());
            }
        }

        private void insert(String into, List<List<Object>> rows) throws SQLException {
            for (List<Object> row : rows) {
                statements.update("INSERT INTO " + into, row.toArray());
            }
        }

        /** Returns the state with the records of this database, and with the version that it has written. */
        State read(State state) throws SQLException {
            Records records = new Records(
                    select("* FROM t", 4),
                    select("k0, cl, n, cv, " + NODE_OF_ACTOR + ", version, seq, ts FROM " + clock, 8),
                    select("k0, col, cv, " + NODE_OF_ACTOR + ", version, seq, ts FROM " + cells, 7));
            long written = PlainSql.number(
                    connection,
                    "SELECT coalesce(max(version), 0) FROM (SELECT actor, version FROM " + clock
                            + " UNION SELECT actor, version FROM " + cells + ") WHERE " + NODE_OF_ACTOR + " = " + node);
            return new State(records, state.heads(), state.horizon()).withHead(node, written);
        }

        private List<List<Object>> select(String from, int columns) throws SQLException {
            return statements.list("SELECT " + from, row -> SqlValues.readAll(row, 1, columns));
        }

        @Override
        public void close() throws SQLException {
            statements.update("ROLLBACK");
            replica.rolledBack();
        }
    }
}
