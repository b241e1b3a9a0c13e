package dev.corrosion.ledger;

import dev.corrosion.ActorId;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applied versions of every actor, in memory and on disk. Modified only on the writer thread, through an {@link Update}
 * that writes its rows in the same SQLite transaction as the data and is published after the commit; read from any
 * thread.
 *
 * <p>The local actor is kept in memory only: its versions have no gaps, and its head is stored with the identity.
 */
public final class Ledger {

    /**
     * Number of actors from which those without gaps are moved from the map into arrays, which need at most 24 bytes
     * instead of 150.
     */
    static final int MAX_LIVELY = 512;

    private final ActorId self;

    /** Actors that changed recently or have gaps. The others are in {@link #settled}. */
    private final Map<ActorId, ActorVersions> lively = new ConcurrentHashMap<>();

    private volatile Heads settled = Heads.NONE;
    private final VersionWaits waits = new VersionWaits();

    /** Guarded by {@link #lively}, like all fields below. */
    private LedgerDigest.Sums sums = new LedgerDigest.Sums();

    private int settleAt = MAX_LIVELY;

    /**
     * Former state of changed actors that is still part of the sums. It is replaced lazily, because actors often change
     * again before the sums are read.
     */
    private final Map<ActorId, ActorVersions> unsummed = new HashMap<>();

    private @Nullable State state;

    /** Statements of the connection that stores updates. Writer thread only. */
    private @Nullable PreparedStatements statements;

    /** Consistent snapshot. */
    public record State(Map<ActorId, ActorVersions> holds, LedgerDigest digest) {}

    private Ledger(ActorId self) {
        this.self = self;
    }

    /** Creates missing tables. */
    public static void createTables(Connection connection) throws SQLException {
        String heads = "CREATE TABLE IF NOT EXISTS __corrosion_heads"
                + "(actor BLOB PRIMARY KEY, head INTEGER NOT NULL) WITHOUT ROWID";
        String gaps = "CREATE TABLE IF NOT EXISTS __corrosion_gaps"
                + "(actor BLOB, first INTEGER, last INTEGER NOT NULL, PRIMARY KEY (actor, first)) WITHOUT ROWID";
        PlainSql.execute(connection, List.of(heads, gaps));
    }

    /**
     * Records that all versions of this actor up to the given one are applied: those that this database wrote under
     * that identity. Only the first call for an actor has an effect.
     */
    public static void adopt(Connection connection, ActorId actor, long version) throws SQLException {
        PlainSql.update(
                connection,
                "INSERT INTO __corrosion_heads VALUES (?, ?) ON CONFLICT DO NOTHING",
                actor.bytes(),
                version);
    }

    /** Deletes the entries of an actor that becomes the local one, or is gone. */
    public static void forget(Connection connection, ActorId actor) throws SQLException {
        for (String table : List.of("__corrosion_heads", "__corrosion_gaps", "__corrosion_partial")) {
            PlainSql.update(connection, "DELETE FROM " + table + " WHERE actor = ?", actor.bytes());
        }
    }

    /** Loads the ledger from the tables. */
    public static Ledger load(Connection connection, ActorId self, long ownVersion) throws SQLException {
        Ledger ledger = new Ledger(self);
        Map<ActorId, List<VersionRange>> gaps = new HashMap<>();
        Map<ActorId, Long> complete = new HashMap<>();
        PlainSql.forEach(connection, "SELECT actor, first, last FROM __corrosion_gaps", row -> {
            VersionRange gap = new VersionRange(row.getLong(2), row.getLong(3));
            gaps.computeIfAbsent(ActorId.of(row.getBytes(1)), id -> new ArrayList<>())
                    .add(gap);
        });
        // Other nodes cannot know an actor that has written nothing.
        PlainSql.forEach(connection, "SELECT actor, head FROM __corrosion_heads WHERE head <> 0", row -> {
            ActorId actor = ActorId.of(row.getBytes(1));
            RangeSet missing = RangeSet.of(gaps.getOrDefault(actor, List.of()));
            if (missing.isEmpty()) {
                complete.put(actor, row.getLong(2));
            } else {
                ledger.lively.put(actor, new ActorVersions(row.getLong(2), missing));
            }
        });
        ledger.settled = Heads.copyOf(complete);
        ledger.sumUpAll();
        ledger.ownCommitted(ownVersion);
        return ledger;
    }

    private void sumUpAll() {
        sums = new LedgerDigest.Sums();
        unsummed.clear();
        new HeldVersions(lively, settled).forEach(sums::add);
    }

    /** Returns an immutable snapshot of the applied versions by actor. */
    public Map<ActorId, ActorVersions> snapshot() {
        return state().holds();
    }

    /** Returns a snapshot with its digest, which is recomputed only after a change. */
    public State state() {
        synchronized (lively) {
            State known = state;
            if (known == null) {
                sumUp();
                known = new State(new HeldVersions(lively, settled), sums.digest());
                state = known;
            }
            return known;
        }
    }

    private void sumUp() {
        unsummed.forEach((actor, before) -> {
            if (before.head() > 0) {
                sums.remove(actor, before);
            }
            sums.add(actor, of(actor));
        });
        unsummed.clear();
    }

    private void put(ActorId actor, ActorVersions versions) {
        synchronized (lively) {
            unsummed.putIfAbsent(actor, of(actor));
            lively.put(actor, versions);
            state = null;
            if (lively.size() > settleAt) {
                settle();
            }
        }
    }

    private void settle() {
        Map<ActorId, Long> complete = new HashMap<>();
        lively.forEach((actor, versions) -> {
            if (versions.gaps().isEmpty()) {
                complete.put(actor, versions.head());
            }
        });
        settled = settled.join(complete); // before they are removed from the map, so that readers always find them
        lively.keySet().removeAll(complete.keySet());
        settleAt = MAX_LIVELY
                + 2 * lively.size(); // actors with gaps stay in the map, and must not trigger this again with every
        // change
    }

    /** Returns for each actor the version up to which everything is applied. */
    public Heads applied() {
        Map<ActorId, Long> changing = new HashMap<>();
        lively.forEach((actor, versions) -> changing.put(actor, versions.prefix()));
        return settled.join(changing);
    }

    /** Passes on each actor whose highest known version is not applied, with that version. */
    public void forEachMissingHead(BiConsumer<ActorId, Long> action) {
        lively.forEach((actor, versions) -> {
            if (versions.gaps().contains(versions.head())) {
                action.accept(actor, versions.head());
            }
        });
    }

    public ActorVersions of(ActorId actor) {
        ActorVersions changing = lively.get(actor);
        return changing == null ? HeldVersions.complete(settled.of(actor)) : changing;
    }

    /** Records a committed version of the local actor. */
    public void ownCommitted(long version) {
        if (version > of(self).head()) {
            ActorVersions versions = new ActorVersions(version, RangeSet.EMPTY);
            put(self, versions);
            waits.advanced(self, versions);
        }
    }

    /**
     * Completes when the version is applied, on the thread that applied it. To stop waiting, complete or cancel the
     * future.
     *
     * @throws dev.corrosion.CorrosionException if too many callers are waiting
     */
    public CompletableFuture<Void> whenHeld(ActorId actor, long version) {
        if (of(actor).contains(version)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> held = waits.add(actor, version);
        if (of(actor).contains(version)) {
            held.complete(null); // it has arrived meanwhile
        }
        return held;
    }

    /** Returns whether a caller waits for a version. Any thread. */
    public boolean isAwaited() {
        return !waits.isEmpty();
    }

    /**
     * Reloads the ledger after the tables were replaced, ignoring their entry of the local actor. On the writer thread.
     */
    public void reload(Connection connection) throws SQLException {
        Ledger now = load(connection, self, 0);
        synchronized (lively) {
            ActorVersions own = of(self);
            lively.clear();
            settled = now.settled;
            lively.putAll(now.lively);
            if (own.head() > 0) {
                lively.put(self, own);
            }
            sumUpAll();
            state = null;
        }
        snapshot().forEach(waits::advanced);
    }

    /** Removes actors whose rows have been deleted, after the commit. On the writer thread. */
    public void forgotten(Set<ActorId> actors) {
        synchronized (lively) {
            Map<ActorId, Long> left = new HashMap<>(settled);
            left.keySet().removeAll(actors);
            settled = Heads.copyOf(left);
            lively.keySet().removeAll(actors);
            sumUpAll();
            state = null;
        }
    }

    private PreparedStatements statements(Connection connection) {
        PreparedStatements known = statements;
        if (known == null || !known.isFor(connection)) {
            known = new PreparedStatements(connection);
            statements = known;
        }
        return known;
    }

    /** Starts an update. One at a time, on the writer thread, inside an SQLite transaction. */
    public Update update() {
        return new Update();
    }

    /** Update of the ledger that belongs to one SQLite transaction. Discarded if that is rolled back. */
    public final class Update {

        private final Map<ActorId, ActorVersions> changed = new LinkedHashMap<>();

        private Update() {}

        public ActorVersions of(ActorId actor) {
            ActorVersions pending = changed.get(actor);
            return pending == null ? Ledger.this.of(actor) : pending;
        }

        public void applied(ActorId actor, long first, long last) {
            put(actor, of(actor).applied(first, last));
        }

        public void heard(ActorId actor, long version) {
            put(actor, of(actor).heard(version));
        }

        private void put(ActorId actor, ActorVersions versions) {
            if (actor.equals(self)) {
                throw new IllegalArgumentException("own versions are not learned from other nodes");
            }
            if (!versions.equals(of(actor))) {
                changed.put(actor, versions);
            }
        }

        /** Writes the rows. Must be called before the commit. */
        public void store(Connection connection) throws SQLException {
            for (Map.Entry<ActorId, ActorVersions> entry : changed.entrySet()) {
                store(connection, entry.getKey(), entry.getValue());
            }
        }

        /** Makes the update visible. Must be called after the commit. */
        public void publish() {
            synchronized (lively) {
                changed.forEach(Ledger.this::put);
            }
            changed.forEach(waits::advanced);
        }

        private void store(Connection connection, ActorId actor, ActorVersions versions) throws SQLException {
            PreparedStatements prepared = statements(connection);
            String head = "INSERT INTO __corrosion_heads VALUES (?, ?) ON CONFLICT DO UPDATE SET head = excluded.head";
            prepared.update(head, actor.bytes(), versions.head());
            Set<VersionRange> before =
                    new HashSet<>(Ledger.this.of(actor).gaps().ranges());
            Set<VersionRange> after = new HashSet<>(versions.gaps().ranges());
            for (VersionRange gone : before) {
                if (!after.contains(gone)) {
                    prepared.update(
                            "DELETE FROM __corrosion_gaps WHERE actor = ? AND first = ?", actor.bytes(), gone.first());
                }
            }
            for (VersionRange gap : after) {
                if (!before.contains(gap)) {
                    prepared.update(
                            "INSERT INTO __corrosion_gaps VALUES (?, ?, ?)", actor.bytes(), gap.first(), gap.last());
                }
            }
        }
    }
}
