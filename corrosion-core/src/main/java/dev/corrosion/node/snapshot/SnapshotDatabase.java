package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.crdt.PreviousIdentity;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.schema.SchemaMigration;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.sqlite.DatabaseBackup;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Snapshot of a peer's database, opened in its own file and converted for this node. One thread at a time. */
final class SnapshotDatabase implements AutoCloseable {

    /** Tables in another node's database that are not replicated. */
    private static final String UNREPLICATED = "SELECT name FROM sqlite_schema WHERE type = 'table'"
            + " AND name NOT LIKE '\\_\\_corrosion\\_%' ESCAPE '\\' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'"
            + " AND name NOT IN (SELECT name FROM __corrosion_table)";

    private static final NodeLog log = new NodeLog(SnapshotDatabase.class);

    private final Connection connection;
    private final Replica replica;
    private final Ledger ledger;
    private final Horizon horizon;

    /** Versions of this node that the snapshot contains. */
    private final ActorVersions own;

    /** Work in a transaction of the snapshot. */
    interface Body<T> {
        T run(Connection connection) throws SQLException;
    }

    private SnapshotDatabase(
            Connection connection, Replica replica, Ledger ledger, Horizon horizon, ActorVersions own) {
        this.connection = connection;
        this.replica = replica;
        this.ledger = ledger;
        this.horizon = horizon;
        this.own = own;
    }

    /**
     * Opens a snapshot and converts it: sets the identity, migrates the schema, and removes what belonged to the peer
     * alone.
     */
    static SnapshotDatabase open(Path file, NodeContext context, List<SchemaSource> schema) throws SQLException {
        ActorId self = context.self();
        Connection connection = DatabaseBackup.openExclusive(file);
        try {
            PreviousIdentity peer = transaction(connection, null, c -> OwnActor.assume(c, self));
            Ledger theirs = Ledger.load(connection, peer.actorId(), peer.version());
            Replica replica = Replica.offline(self);
            replica.configure(connection);
            transaction(connection, replica, c -> prepare(c, replica, context, peer, schema));
            compact(connection);
            Ledger ledger = Ledger.load(connection, self, 0);
            Horizon horizon = transaction(connection, replica, c -> {
                Tombstones tombstones = replica.tombstones(c);
                tombstones.dropNumbers(ledger.snapshot().keySet());
                return tombstones.horizon();
            });
            return new SnapshotDatabase(connection, replica, ledger, horizon, theirs.of(self));
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private static boolean prepare(
            Connection connection,
            Replica replica,
            NodeContext context,
            PreviousIdentity peer,
            List<SchemaSource> schema)
            throws SQLException {
        Ledger.forget(connection, context.self());
        Ledger.forget(connection, peer.actorId());
        Ledger.adopt(connection, peer.actorId(), peer.version());
        PartialVersions.createTable(connection);
        PartialVersions.clear(
                connection); // changes merged into the snapshot may belong to versions that the peer had only in part
        for (String table : unreplicated(connection)) {
            PlainSql.execute(connection, "DROP TABLE " + SqlNames.quote(table));
        }
        replica.recorder().begin("0");
        SchemaMigration.disown(connection);
        SchemaMigration.apply(
                connection,
                replica.schema(),
                schema,
                false,
                context.options().application(),
                context.clock().instant());
        if (replica.recorder().finish().version() != 0) {
            throw new SQLException("the declared schema would turn rows of the snapshot into changes of this node");
        }
        return true;
    }

    /** Tables that were rebuilt leave free pages, which would be copied into the database. */
    private static void compact(Connection connection) throws SQLException {
        String sparse = "SELECT freelist_count > 64 + page_count / 10 FROM pragma_freelist_count, pragma_page_count";
        if (PlainSql.number(connection, sparse) != 0) {
            PlainSql.execute(connection, "VACUUM");
        }
    }

    /** Returns the tables that are not replicated. */
    static List<String> unreplicated(Connection connection) throws SQLException {
        return PlainSql.texts(connection, UNREPLICATED);
    }

    /** Copies the entry that says which named database a file belongs to. Earlier releases do not write it. */
    static void copyDatabaseName(Connection from, Connection to) throws SQLException {
        for (String name : PlainSql.texts(from, "SELECT value FROM __corrosion_meta WHERE name = 'database'")) {
            PlainSql.update(to, "INSERT OR REPLACE INTO __corrosion_meta VALUES ('database', ?)", name);
        }
    }

    Replica replica() {
        return replica;
    }

    Ledger ledger() {
        return ledger;
    }

    /** Returns the tombstone horizon of the peer. */
    Horizon horizon() {
        return horizon;
    }

    ActorVersions own() {
        return own;
    }

    Connection connection() {
        return connection;
    }

    <T> T transaction(Body<T> body) throws SQLException {
        return transaction(connection, replica, body);
    }

    private static <T> T transaction(Connection connection, @Nullable Replica replica, Body<T> body)
            throws SQLException {
        PlainSql.execute(connection, "BEGIN IMMEDIATE");
        T result;
        try {
            result = body.run(connection);
            PlainSql.execute(connection, "COMMIT");
        } catch (Throwable e) {
            PlainSql.rollBackAfter(connection, e);
            if (replica != null) {
                replica.rolledBack();
            }
            throw e;
        }
        if (replica != null) {
            replica.committed();
        }
        return result;
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            log.warn("Failed to close a snapshot: {}", e.toString());
        }
    }
}
