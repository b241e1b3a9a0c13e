package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.ConnectionSetup;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Replication state of one database file. It creates the parts that do the work, and as a {@link ConnectionSetup} keeps
 * their state in memory in line with the disk.
 */
public final class Replica implements ConnectionSetup {

    /** Statements that the writer keeps prepared, so that writes to many tables in turn do not compile theirs each time. */
    private static final int STATEMENTS_PER_TABLE = 8;

    private static final int MAX_STATEMENTS = 2500;

    private final WriterConnection writer = new WriterConnection();
    private final ForeignKeys foreignKeys = new ForeignKeys(writer);
    private final ReplicatedTables catalog = new ReplicatedTables(foreignKeys);
    private final HiddenRows hidden = new HiddenRows(writer, catalog);
    private final LocalWrites local = new LocalWrites(catalog, hidden);
    private final BrokenSums broken = new BrokenSums(writer, catalog, local);
    private final Versions versions = new Versions();
    private final KeyClock keys = new KeyClock();
    private final OwnActor own;
    private final LocalIncrements increments;
    private final Recorder recorder;
    private final Merges merges;
    private final SchemaChanges schema;
    private final boolean keepIdentity;
    private final boolean offline;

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
        this.own = new OwnActor(writer, versions, newActor);
        this.increments = new LocalIncrements(writer, catalog, local, own);
        this.recorder = new Recorder(writer, catalog, local, versions, own, broken);
        this.merges = new Merges(writer, catalog, local, versions, own, hidden, broken);
        this.schema = new SchemaChanges(writer, catalog, local, own, merges, hidden);
        this.keepIdentity = keepIdentity;
        this.offline = offline;
    }

    /**
     * Creates the state of a snapshot that is about to replace this actor's database. It is not checked for being a
     * copy, and has no file with reserved versions; {@link OwnActor#advanceTo} sets the used ones.
     */
    public static Replica offline(ActorId actor) {
        return new Replica(() -> actor, true, true);
    }

    public OwnActor own() {
        return own;
    }

    public Recorder recorder() {
        return recorder;
    }

    public KeyClock keys() {
        return keys;
    }

    public ForeignKeys foreignKeys() {
        return foreignKeys;
    }

    public Merges merges() {
        return merges;
    }

    public SchemaChanges schema() {
        return schema;
    }

    public HiddenRows hidden() {
        return hidden;
    }

    /** Returns the committed replicated tables. Any thread. */
    public List<ReplicatedTable> tables() {
        return catalog.committed();
    }

    /** Returns the tombstones of this database, for the writer thread inside a transaction. */
    public Tombstones tombstones(Connection connection) {
        return new Tombstones(
                connection, writer.statements(connection), catalog, writer.actors(), own.number(), own::noteVersion);
    }

    /** Returns the prepared statements of the writer connection, for the writer thread. */
    public PreparedStatements statements() {
        return writer.statements();
    }

    @Override
    public void configure(Connection connection) throws SQLException {
        writer.open(connection);
        local.register(connection);
        increments.register(connection);
        foreignKeys.register(connection);
        keys.register(connection);
        InstalledTriggers.keepInMemory(connection);
        try {
            PlainSql.execute(connection, "BEGIN IMMEDIATE");
            try {
                InternalTables.prepare(connection);
                own.identify(connection, keepIdentity, offline);
                catalog.load(connection, own.number());
                keys.load(connection);
                merges.merged().load(connection);
                broken.load();
                PlainSql.execute(connection, "COMMIT");
            } catch (Throwable e) {
                PlainSql.rollBackAfter(connection, e);
                versions.close(false);
                throw e;
            }
        } catch (IOException e) {
            throw new CorrosionException(
                    "failed to read or write the file *.actor next to the database: " + e
                            + ". Check its owner and the space on the disk; or move it away, and the node takes a new identity",
                    e);
        }
    }

    /** Reloads the state after the content of the file was replaced with one prepared {@link #offline} for this actor. */
    @Override
    public void replaced(Connection connection) throws SQLException {
        writer.statements(connection).close();
        writer.actors().forget();
        own.reload(connection);
        catalog.load(connection, own.number());
        versions.advance(Identity.lastVersion(connection));
        keys.load(connection);
        hidden.changed();
        hidden.publish();
        merges.merged().forgetAll();
        broken.load();
        broken.publish();
    }

    /** Updates the state after a COMMIT. Called by {@link dev.corrosion.store.Database}. */
    @Override
    public void committed() {
        versions.commit(); // whatever happens next, a version is used only once
        local.transactionEnded();
        catalog.commit();
        keys.committed();
        writer.statements().enlarge(Math.min(STATEMENTS_PER_TABLE * tables().size(), MAX_STATEMENTS));
        hidden.publish();
        broken.publish();
    }

    /** Updates the state after a ROLLBACK. Called by {@link dev.corrosion.store.Database}. */
    @Override
    public void rolledBack() {
        local.transactionEnded();
        catalog.rollBack();
        writer.actors().forget();
        versions.rollBack();
        keys.rolledBack();
    }

    @Override
    public void savepointCreated() {
        versions.save();
    }

    /** Updates the state after the last task alone was undone. Called by {@link dev.corrosion.store.Database}. */
    @Override
    public void rolledBackToSavepoint() {
        local.end();
        writer.actors().forget();
        versions.undo();
        keys.rolledBack();
    }

    @Override
    public void checkpointing(Connection connection) throws SQLException {
        CheckpointCounts.begin(connection, own.id());
    }

    @Override
    public void checkpointed(Connection connection) throws SQLException {
        CheckpointCounts.complete(connection, own.id());
    }

    @Override
    public void closing(Connection connection) throws SQLException {
        InternalTables.putMeta(connection, Identity.VERSION, versions.committed());
        keys.closing(connection);
        merges.merged().closing(connection);
    }

    @Override
    public void closed(boolean complete) {
        versions.close(complete);
    }
}
