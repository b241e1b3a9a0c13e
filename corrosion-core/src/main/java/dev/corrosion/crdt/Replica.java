package dev.corrosion.crdt;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.store.ConnectionSetup;
import dev.corrosion.store.PreparedStatements;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replication state of one database file.
 *
 * <p>Bound to the writer connection and its thread, except for {@link #actorId}, {@link #previous}, {@link #version}
 * and {@link #tables}, which any thread may call. {@link ConnectionSetup} keeps the state in memory in line with the
 * disk.
 */
public final class Replica implements ConnectionSetup {

    /** Maximum number of versions that an actor skips when it starts after a crash. */
    public static final long MAX_SKIPPED_VERSIONS = Versions.BLOCK;

    private static final Logger log = LoggerFactory.getLogger(Replica.class);

    private final Supplier<ActorId> newActor;
    private final ReplicatedTables catalog = new ReplicatedTables();
    private final LocalWrites local = new LocalWrites(catalog);
    private final Versions versions = new Versions();
    private final VersionSizes sizes = new VersionSizes();
    private final boolean keepIdentity;
    private final boolean offline;
    private boolean changingSchema;

    private @Nullable PreparedStatements statements;
    private @Nullable Actors actors;
    private volatile @Nullable Identity identity;

    /**
     * Creates the state of a database that is not open yet.
     *
     * @param newActor returns the identity if the database needs a new one; never one that it had before
     */
    public Replica(Supplier<ActorId> newActor) {
        this(newActor, false);
    }

    /**
     * Creates the state of a database that is not open yet.
     *
     * @param keepIdentity whether a database that was copied or restored keeps its identity. Only correct if the
     *     original is gone for good and was not written to since the copy was made
     */
    public Replica(Supplier<ActorId> newActor, boolean keepIdentity) {
        this(newActor, keepIdentity, false);
    }

    private Replica(Supplier<ActorId> newActor, boolean keepIdentity, boolean offline) {
        this.newActor = newActor;
        this.keepIdentity = keepIdentity;
        this.offline = offline;
    }

    /**
     * Creates the state of a snapshot that is about to replace this actor's database. It is not checked for being a
     * copy, and has no file with reserved versions; {@link #advanceTo} sets the used ones.
     */
    public static Replica offline(ActorId actor) {
        return new Replica(() -> actor, true, true);
    }

    /**
     * Turns a copy of another node's database into one of this actor, inside the caller's transaction and before it is
     * opened with {@link #offline}.
     *
     * @return the previous owner, and up to which of its versions the copy contains everything
     */
    public static PreviousIdentity assume(Connection copy, ActorId actor) throws SQLException {
        return Identity.assume(copy, actor, 0);
    }

    /** Marks all versions up to this one as used, inside the caller's transaction. Only {@link #offline}. */
    public void advanceTo(Connection connection, long version) throws SQLException {
        statements(connection);
        InternalTables.putMeta(connection, Identity.VERSION, version);
        versions.advance(version);
    }

    /** Ensures that versions up to this one are never assigned again, before {@link #replaced} introduces them. */
    public void reserve(long version) {
        try {
            versions.reserve(version);
        } catch (IOException e) {
            throw new CorrosionException("failed to reserve versions next to the database: " + e, e);
        }
    }

    /**
     * Reloads the state after the content of the file was replaced with one prepared {@link #offline} for this actor.
     */
    @Override
    public void replaced(Connection connection) throws SQLException {
        statements(connection).close();
        actors().forget();
        Identity now = Identity.prepare(connection, newActor);
        if (!now.actorId().equals(actorId())) {
            throw new SQLException("the new content belongs to " + now.actorId());
        }
        identity = now;
        catalog.load(connection, now.number());
        versions.advance(Identity.lastVersion(connection));
    }

    @Override
    public void configure(Connection connection) throws SQLException {
        PreparedStatements prepared = new PreparedStatements(connection);
        statements = prepared;
        actors = new Actors(prepared);
        local.register(connection);
        try (Statement statement = connection.createStatement()) {
            statement.execute("BEGIN IMMEDIATE");
            boolean done = false;
            try {
                InternalTables.prepare(connection);
                identify(connection);
                catalog.load(connection, identity().number());
                ChangesView.create(connection, catalog.current());
                statement.execute("COMMIT");
                done = true;
            } finally {
                if (!done) {
                    statement.execute("ROLLBACK");
                    versions.close(false);
                }
            }
        } catch (IOException e) {
            throw new CorrosionException("failed to read or write the file next to the database: " + e, e);
        }
    }

    private void identify(Connection connection) throws SQLException, IOException {
        Path file = offline ? null : file(connection);
        ActorFile.Content known = file == null ? null : ActorFile.read(file);
        ActorId before = Identity.current(connection);
        if (file != null && before != null) {
            String copied = Versions.copied(file, before, Identity.lastVersion(connection));
            if (copied != null && keepIdentity) {
                log.warn("Database {} was copied or restored: {}. It keeps its identity, as configured", file, copied);
            } else if (copied != null) {
                log.warn("Database {} was copied or restored: {}. It takes a new identity", file, copied);
                Identity.renew(connection);
                known = null;
            }
        }
        Identity now = Identity.prepare(connection, newActor);
        identity = now;
        boolean trusted = known != null && known.actor().equals(now.actorId());
        versions.open(file, now.actorId(), trusted ? known : null, Identity.lastVersion(connection));
        if (versions.committed() > versions.onDisk()) {
            // Other nodes will learn this version, so the next start must not count it as skipped.
            InternalTables.putMeta(connection, Identity.VERSION, versions.committed());
        }
    }

    private static @Nullable Path file(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT file FROM pragma_database_list WHERE name = 'main'")) {
            String file = row.next() ? row.getString(1) : null;
            return file == null || file.isEmpty() ? null : Path.of(file);
        }
    }

    @Override
    public void closing(Connection connection) throws SQLException {
        InternalTables.putMeta(connection, Identity.VERSION, versions.committed());
    }

    @Override
    public void closed(boolean complete) {
        versions.close(complete);
    }

    /** Records that all versions of this actor up to this one are on disk and may be announced. Any thread. */
    public void announced(long version) {
        versions.announce(version);
    }

    /**
     * Returns the identity. It is created once and stored in the database, unless {@link #renewIdentityAtNextOpen} is
     * called.
     */
    public ActorId actorId() {
        return identity().actorId();
    }

    /**
     * Returns the previous identity. It is reported at every start until {@link #forgetPrevious} is called, because the
     * ledger must learn that the versions of the previous actor are here.
     */
    public Optional<PreviousIdentity> previous() {
        return Optional.ofNullable(identity().previous());
    }

    /** Called in the transaction that has recorded {@link #previous}, so that later starts do not report it again. */
    public void forgetPrevious(Connection connection) throws SQLException {
        statements(connection);
        Identity.forgetPrevious(connection);
    }

    /**
     * Gives up this identity, inside the caller's transaction: the next {@link #configure} takes a new one, whose
     * versions start at 1. For a database that turned out to be an older copy of itself, whose next versions other
     * nodes already have with different content. Everything that this actor wrote keeps its name and is merged like
     * that of any other.
     */
    public void renewIdentityAtNextOpen(Connection connection) throws SQLException {
        statements(connection);
        Identity.renew(connection);
    }

    private Identity identity() {
        return Objects.requireNonNull(identity, "the database is not open");
    }

    /** Returns the last committed version of this actor; 0 before the first. */
    public long version() {
        return versions.committed();
    }

    /**
     * Returns the last version of this actor that the database contained when it was opened. If the node was not
     * stopped in order, the versions from there to the first one written since were skipped, and nobody heard of them
     * before this run.
     */
    public long versionAtOpen() {
        return versions.onDisk();
    }

    /**
     * Returns whether the version was skipped at the start and is not the last of the skipped ones, which others may
     * hear of.
     */
    public boolean isSkipped(long version) {
        return version > versions.onDisk() && version < versions.firstCommitted();
    }

    /** Returns the committed replicated tables. */
    public List<ReplicatedTable> tables() {
        return catalog.committed();
    }

    /**
     * Starts recording: until {@link #finish}, writes to replicated tables become changes of one version. Called inside
     * a transaction.
     *
     * @param ts timestamp of the changes
     */
    public void begin(String ts) throws SQLException {
        local.begin(ts, versions.next());
    }

    /** Starts recording at a time, which decides conflicts only in tables where the latest write wins (rules T1, W1). */
    public void begin(Instant now) throws SQLException {
        local.begin(now, versions.next());
    }

    /** Stops recording. The recorded changes become a version with the COMMIT. */
    public LocalTransaction finish() {
        local.end();
        if (!local.recorded()) {
            return new LocalTransaction(0, Set.of());
        }
        versions.used(local.version());
        Set<String> tables = new HashSet<>();
        for (ReplicatedTable table : catalog.current()) {
            if (local.tables().contains(table.id())) {
                tables.add(table.name());
            }
        }
        return new LocalTransaction(local.version(), tables);
    }

    /**
     * Returns the first changes of the transaction that {@link #finish} has just ended, inside that transaction. If
     * there are none because everything was undone, the version is noted, since no record shows that it was used.
     *
     * @param maxBytes see {@link ChangeReader#read}
     */
    public ChangePage changes(LocalTransaction transaction, int maxBytes) throws SQLException {
        List<TableChanges> touched = new ArrayList<>();
        for (String table : transaction.tables()) {
            touched.add(Objects.requireNonNull(catalog.writable(statements(), table))
                    .changes());
        }
        try (VersionCursor cursor =
                new VersionCursor(touched, actorId(), identity().number(), transaction.version(), 0)) {
            ChangePage page = ChangeReader.page(cursor, maxBytes, true);
            if (page.changes().isEmpty()) {
                noteVersion();
            }
            sizes.written(local, identity().number(), touched, page, maxBytes);
            return page;
        }
    }

    public VersionSizes sizes() {
        return sizes;
    }

    /** Updates the state after a COMMIT. Called by {@link dev.corrosion.store.Database}. */
    @Override
    public void committed() {
        versions.commit(); // whatever happens next, a version is used only once
        local.end();
        catalog.commit();
    }

    /** Updates the state after a ROLLBACK. Called by {@link dev.corrosion.store.Database}. */
    @Override
    public void rolledBack() {
        local.end();
        changingSchema = false;
        catalog.rollBack();
        actors().forget();
        versions.rollBack();
    }

    @Override
    public void savepointCreated() {
        versions.save();
    }

    /** Updates the state after the last task alone was undone. Called by {@link dev.corrosion.store.Database}. */
    @Override
    public void rolledBackToSavepoint() {
        local.end();
        actors().forget();
        versions.undo();
    }

    /**
     * Merges changes in the given order, inside the caller's transaction.
     *
     * @throws MergeException if a change is rejected; then none was merged, and the transaction may continue
     * @throws SQLException if SQLite fails; the transaction must be rolled back
     */
    public MergeResult merge(Connection connection, List<Change> changes) throws SQLException {
        return atomically(statements(connection), changes, all -> apply(statements(), all, false, versions.last()));
    }

    /**
     * Merges complete versions, or all that is left of them, as nodes send them. Changes of tables and columns that
     * this database does not have are stored and merged when {@link #adopt} or {@link #refresh} add them (rule A2); a
     * row that exists again keeps nothing of its earlier life (rule D9).
     */
    public MergeResult mergeVersions(Connection connection, List<Change> changes) throws SQLException {
        return atomically(statements(connection), changes, all -> applyVersions(connection, all));
    }

    /** Merges versions read from another database. Rows that are incomplete there stay so (rule R6). */
    public MergeResult mergeVersions(Connection connection, Connection source, List<Change> changes)
            throws SQLException {
        return atomically(
                statements(connection),
                changes,
                all -> applyVersions(connection, incompleteRows(connection).admitFrom(source, all)));
    }

    /**
     * Merges complete versions like {@link #mergeVersions}, but without a savepoint, for which SQLite would copy each
     * page before it changes.
     *
     * @throws MergeException if a change is rejected; the transaction must be rolled back
     */
    public MergeResult applyVersions(Connection connection, List<Change> changes) throws SQLException {
        Set<String> contested = roles().contested();
        if (!contested.isEmpty() && changes.stream().anyMatch(change -> contested.contains(change.table()))) {
            return parked(versions.last()).mergeContested(changes, contested);
        }
        return apply(statements(connection), changes, true, versions.last());
    }

    /**
     * Repairs a row, inside the caller's transaction, without creating or learning a version. For copies that differ
     * although both nodes have the same versions.
     *
     * @param from row as {@link RowReader} returns it in this transaction
     * @param to row as {@link RowComparison#merged} returns it
     * @throws MergeException if the table rejects it; then nothing was changed, and the transaction may continue
     */
    public void repair(Connection connection, String table, RowState from, RowState to) throws SQLException {
        PreparedStatements prepared = statements(connection);
        UserTable writable = catalog.writable(prepared, table);
        if (writable == null) {
            throw new MergeException("there is no replicated table " + table + " here", null);
        }
        prepared.get("SAVEPOINT __corrosion_repair").execute();
        local.merging(true);
        try {
            new RowRepair(prepared, actors(), writable, to.key()).change(from, to);
            noteVersion(prepared);
        } catch (SQLException | IllegalArgumentException e) {
            actors().forget();
            prepared.get("ROLLBACK TO __corrosion_repair").execute();
            prepared.get("RELEASE __corrosion_repair").execute();
            if (e instanceof SQLException sql && !Merger.isFaultOfTheData(sql)) {
                throw sql;
            }
            throw new MergeException("the table " + table + " rejects a row: " + e.getMessage(), e);
        } finally {
            local.merging(false);
        }
        prepared.get("RELEASE __corrosion_repair").execute();
    }

    /** Returns the way between the tables and the changes that are stored beside them. */
    public ParkedRows parked() {
        // M18 does not apply to changes that have been accepted before.
        return parked(Long.MAX_VALUE);
    }

    private ParkedRows parked(long ownVersion) {
        return new ParkedRows(
                statements(),
                catalog,
                actors(),
                row -> atomically(statements(), row, all -> apply(statements(), all, true, ownVersion)));
    }

    /** Returns the roles of the tables, valid until the schema changes. */
    public TableRoles roles() throws SQLException {
        return catalog.roles(statements());
    }

    private MergeResult atomically(PreparedStatements prepared, List<Change> changes, ParkedRows.Merge merge)
            throws SQLException {
        prepared.get("SAVEPOINT __corrosion_merge").execute();
        MergeResult result;
        try {
            result = merge.apply(changes);
        } catch (MergeException e) {
            actors().forget();
            prepared.get("ROLLBACK TO __corrosion_merge").execute();
            prepared.get("RELEASE __corrosion_merge").execute();
            throw e;
        }
        prepared.get("RELEASE __corrosion_merge").execute();
        return result;
    }

    private MergeResult apply(PreparedStatements prepared, List<Change> changes, boolean whole, long ownVersion)
            throws SQLException {
        local.merging(true);
        try {
            Merger merger = new Merger(prepared, catalog, actors(), actorId(), ownVersion, whole);
            for (Change change : changes) {
                merger.apply(change);
            }
            MergeResult result = merger.finish();
            if (merger.hasReplacedOwn()) {
                noteVersion(prepared);
            }
            return result;
        } finally {
            local.merging(false);
        }
    }

    /**
     * Called before tables and columns are dropped, renamed or created, inside the caller's transaction, because SQLite
     * does not change objects that a view refers to.
     */
    public void beginSchemaChange(Connection connection) throws SQLException {
        statements(connection);
        changingSchema = true;
        ChangesView.drop(connection);
    }

    /** Called after such changes. */
    public void endSchemaChange(Connection connection) throws SQLException {
        statements(connection);
        changingSchema = false;
        finishSchema(connection);
    }

    /**
     * Makes a table replicated, inside the caller's transaction. Existing rows become changes of this actor, so
     * recording must have started if there are any. Does nothing if the table is already replicated.
     */
    public void adopt(Connection connection, String table) throws SQLException {
        ReplicatedTable added = catalog.add(connection, table);
        if (added != null) {
            Backfill.run(connection, added, local, identity().number());
            parked().restore(added);
            finishSchema(connection);
        }
    }

    /**
     * Reads the columns of a replicated table again after ALTER TABLE, inside the caller's transaction. Records
     * nothing; records of dropped columns are deleted.
     */
    public void refresh(Connection connection, String table) throws SQLException {
        catalog.refresh(connection, table);
        parked().restore(catalog.get(table));
        finishSchema(connection);
    }

    /**
     * Stops the replication of a table, inside the caller's transaction: deletes its records, tombstones and triggers.
     * The table itself stays, and later writes to it are local.
     */
    public void drop(Connection connection, String table) throws SQLException {
        noteVersion(statements(connection));
        statements(connection).close();
        catalog.remove(connection, table);
        finishSchema(connection);
    }

    /** Forgets the cached numbers of actors, after the caller has rolled back to a savepoint of its own. */
    public void mergeUndone() {
        actors().forget();
    }

    /** Returns the tombstones of this database, for the writer thread inside a transaction. */
    public Tombstones tombstones(Connection connection) {
        return new Tombstones(
                connection,
                statements(connection),
                catalog,
                actors(),
                identity().number(),
                this::noteVersion);
    }

    /** Returns the rows that are not whole yet, for one transaction of the writer thread. */
    public IncompleteRows incompleteRows(Connection connection) throws SQLException {
        return new IncompleteRows(statements(connection), catalog, actors());
    }

    /** Returns the prepared statements of the writer connection, for the writer thread. */
    public PreparedStatements statements() {
        return Objects.requireNonNull(statements, "the database is not open");
    }

    private PreparedStatements statements(Connection connection) {
        PreparedStatements prepared = statements();
        if (!prepared.isFor(connection)) {
            throw new IllegalArgumentException("not the writer connection of this replica");
        }
        return prepared;
    }

    private void finishSchema(Connection connection) throws SQLException {
        if (!changingSchema) {
            catalog.writeTriggers(connection);
            ChangesView.create(connection, catalog.current());
        }
    }

    private void noteVersion() throws SQLException {
        noteVersion(statements());
    }

    /** Notes the last version if its records may not show it any more. */
    private void noteVersion(PreparedStatements prepared) throws SQLException {
        PreparedStatement note = prepared.get(
                "UPDATE __corrosion_meta SET value = ?1 WHERE name = '" + Identity.VERSION + "' AND value < ?1");
        note.setLong(1, versions.last());
        note.executeUpdate();
    }

    private Actors actors() {
        return Objects.requireNonNull(actors, "the database is not open");
    }
}
