package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.LocalTransaction;
import dev.corrosion.crdt.replica.ChangeReader;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Node of {@link TombstoneSimulationTest}: a replica in memory with its ledger and tombstone rule, without network and
 * clock.
 */
final class TombstoneNode implements AutoCloseable {

    private static final List<String> SCHEMA = List.of(
            "CREATE TABLE wide (id INTEGER PRIMARY KEY, a, b)",
            "CREATE TABLE narrow (id TEXT PRIMARY KEY, v)",
            "CREATE TABLE bare (id TEXT PRIMARY KEY)");
    static final List<String> TABLES = List.of("wide", "narrow", "bare");

    /** Fewer than a table has, so that a collection takes several steps. */
    private static final int RECORDS_PER_STEP = 3;

    final ActorId id;
    private final Connection connection;
    private final Replica replica;
    private final Ledger ledger;
    private final long retention;
    private TombstoneRule rule;
    final boolean respectsFloors;
    int collected;

    /** Forgotten actors with their last versions. */
    final Map<ActorId, Long> forgotten = new HashMap<>();

    private TombstoneSweep.@Nullable Step sweep;
    private Supplier<@Nullable Map<ActorId, Long>> latestCollectable = () -> null;
    private long begunAt;

    /** Members that have left, and are still remembered. */
    Collection<ActorId> left = List.of();

    /** Time of the last contact with each other node. */
    final Map<ActorId, Long> metAt = new HashMap<>();

    /** Version with its changes at the time of its commit. */
    record Version(ActorId actor, long version, List<Change> changes) {}

    TombstoneNode(ActorId id, long retention, long now, boolean respectsFloors) throws SQLException {
        this.id = id;
        this.respectsFloors = respectsFloors;
        this.retention = retention;
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        replica = new Replica(() -> id);
        replica.configure(connection);
        transaction(c -> {
            try (Statement statement = c.createStatement()) {
                for (String sql : SCHEMA) {
                    statement.execute(sql);
                }
            }
            for (String table : TABLES) {
                replica.schema().adopt(c, table);
            }
            Ledger.createTables(c);
            PartialVersions.createTable(c);
            return true;
        });
        ledger = Ledger.load(connection, id, 0);
        rule = new TombstoneRule(id, retention, Horizon.NONE, new TombstoneEpoch(Map.of(), now));
    }

    interface TransactionBody<T> {
        T run(Connection connection) throws SQLException;
    }

    private <T> T transaction(TransactionBody<T> body) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("BEGIN IMMEDIATE");
            boolean done = false;
            try {
                T result = body.run(connection);
                statement.execute("COMMIT");
                replica.committed();
                done = true;
                return result;
            } finally {
                if (!done) {
                    statement.execute("ROLLBACK");
                    replica.rolledBack();
                }
            }
        }
    }

    Map<ActorId, ActorVersions> holds() {
        return ledger.snapshot();
    }

    Horizon horizon() {
        return rule.horizon();
    }

    TombstoneRule rule() {
        return rule;
    }

    /** Runs a local transaction, and returns its version, or null if it changed nothing. */
    @Nullable Version write(List<String> statements) throws SQLException {
        return writeLocally(c -> {
            try (Statement statement = c.createStatement()) {
                for (String sql : statements) {
                    statement.execute(sql);
                }
            }
        });
    }

    private interface LocalWrite {
        void run(Connection connection) throws SQLException;
    }

    private @Nullable Version writeLocally(LocalWrite body) throws SQLException {
        List<Version> versions = transaction(c -> {
            replica.recorder().begin("1");
            body.run(c);
            LocalTransaction done = replica.recorder().finish();
            return done.version() == 0
                    ? List.of()
                    : List.of(new Version(
                            id,
                            done.version(),
                            replica.recorder().changes(done, Integer.MAX_VALUE).changes()));
        });
        if (versions.isEmpty()) {
            return null;
        }
        ledger.ownCommitted(versions.get(0).version());
        return versions.get(0);
    }

    void merge(Version version) throws SQLException {
        merge(List.of(version));
    }

    /** Merges versions in one transaction, except for those that are already here. */
    void merge(List<Version> versions) throws SQLException {
        List<Version> missing = versions.stream()
                .filter(version -> !version.actor().equals(id)
                        && !ledger.of(version.actor()).contains(version.version()))
                .toList();
        if (missing.isEmpty()) {
            return;
        }
        Ledger.Update update = ledger.update();
        transaction(c -> {
            for (Version version : missing) {
                replica.merges().applyVersions(c, version.changes());
                update.applied(version.actor(), version.version(), version.version());
            }
            update.store(c);
            return true;
        });
        update.publish();
    }

    /** Replaces this node by a new one that has copied its data and continues the epoch of a peer. */
    void replaceBy(TombstoneNode peer, long now) throws SQLException {
        Horizon horizon = transaction(c -> {
            Tombstones tombstones = replica.tombstones(c);
            tombstones.dropNumbers(holds().keySet());
            return tombstones.horizon();
        });
        sweep = null;
        rule = new TombstoneRule(id, retention, horizon, new TombstoneEpoch(Map.of(), now));
        TombstoneEpoch epoch = peer.rule.offer();
        if (epoch != null) {
            rule.offered(new TombstoneEpoch(epoch.point(), epoch.startedAt()));
        }
        rule.replaceFirst(holds(), now);
    }

    /** Returns the number of rows that a query counts. */
    long count(String from) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM " + from)) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    /** Returns the size of the used part of the database. */
    long bytes() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count(),"
                                + " pragma_freelist_count(), pragma_page_size()")) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    /** Reads versions as this node holds them now. */
    List<Version> read(List<Map.Entry<ActorId, Long>> versions) throws SQLException {
        List<Version> read = new ArrayList<>();
        try (ChangeReader reader = ChangeReader.of(connection, replica.tables())) {
            for (Map.Entry<ActorId, Long> version : versions) {
                read.add(new Version(
                        version.getKey(),
                        version.getValue(),
                        reader.read(version.getKey(), version.getValue(), 0, Integer.MAX_VALUE)
                                .changes()));
            }
        }
        return read;
    }

    /** Begins the next generation, if the rule allows it. Returns whether it did. */
    boolean beginGeneration(MemberPresence known, long now) throws SQLException {
        if (!rule.mayBeginGeneration(known, now)) {
            return false;
        }
        Horizon next = transaction(c -> {
            GoneActors gone = gone(c, known);
            Horizon extension = horizon().nextGeneration(gone.find(horizon()), now);
            forget(c, gone, extension);
            return extension;
        });
        rule.extended(next, false);
        return true;
    }

    private GoneActors gone(Connection c, MemberPresence known) {
        Set<ActorId> kept = new HashSet<>(known.counted());
        kept.addAll(left);
        kept.add(id);
        return new GoneActors(replica.tombstones(c), holds(), kept);
    }

    private void forget(Connection c, GoneActors gone, Horizon extension) throws SQLException {
        Set<ActorId> removed = gone.remove(c, gone.tombstones().extend(extension));
        removed.forEach(actor -> forgotten.put(actor, ledger.of(actor).head()));
        rule.forgotten(removed);
        ledger.forgotten(removed);
    }

    /** Adopts a horizon, and returns the version by which own rows are rewritten, or null. */
    @Nullable Version align(Horizon other, MemberPresence known) throws SQLException {
        boolean fresh = rule.isFresh(holds());
        if (!fresh && !other.isPassedBy(holds(), rule.horizon())) {
            return null;
        }
        Horizon taken = respectsFloors ? other : new Horizon(other.versions(), Map.of());
        Version lifted = writeLocally(c -> {
            Tombstones tombstones = replica.tombstones(c);
            forget(c, gone(c, known), taken);
            if (fresh) {
                tombstones.liftOwnRows();
            }
        });
        rule.extended(other, fresh);
        return lifted;
    }

    boolean isCollecting() {
        return sweep != null;
    }

    /**
     * Continues the running collection, or begins one if the rule permits it.
     *
     * @param steps maximum number of steps; other writes may come before the next ones
     */
    void collect(MemberPresence known, long now, int steps) throws SQLException {
        Supplier<@Nullable Map<ActorId, Long>> collectable = () -> rule.collectable(known, holds(), now);
        if (sweep == null) {
            Map<ActorId, Long> point = collectable.get();
            if (point == null) {
                return;
            }
            sweep = new TombstoneSweep(
                            point,
                            () -> latestCollectable.get(),
                            rule,
                            () -> rule.begin(holds(), begunAt),
                            RECORDS_PER_STEP)
                    .first();
        }
        latestCollectable = collectable;
        begunAt = now;
        for (int i = 0; i < steps && sweep != null; i++) {
            TombstoneSweep.Step step = sweep;
            TombstoneSweep.Done done = transaction(c -> {
                TombstoneSweep.Done result = step.run(replica.tombstones(c));
                if (!respectsFloors) {
                    forgetFloors(c);
                }
                return result;
            });
            collected += done.dropped();
            sweep = done.next();
        }
    }

    private void forgetFloors(Connection c) throws SQLException {
        try (Statement statement = c.createStatement()) {
            statement.execute("UPDATE __corrosion_floor SET cl = 0");
        }
        for (String table : TABLES) {
            replica.schema().refresh(c, table);
        }
    }

    List<String> rows() throws SQLException {
        List<String> all = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            for (String table : TABLES) {
                try (ResultSet rows = statement.executeQuery("SELECT * FROM " + table + " ORDER BY id")) {
                    while (rows.next()) {
                        StringBuilder row = new StringBuilder(table);
                        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                            row.append(' ').append(rows.getString(i));
                        }
                        all.add(row.toString());
                    }
                }
            }
        }
        return all;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
