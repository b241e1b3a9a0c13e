package dev.corrosion.spring.autoconfigure.opening;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.internal.WalFile;
import dev.corrosion.node.NodeProvider;
import dev.corrosion.spring.autoconfigure.lifecycle.SchemaDryRunException;
import dev.corrosion.spring.autoconfigure.readiness.SyncWaits;
import dev.corrosion.spring.autoconfigure.settings.TrainingRun;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.NativeLibrary;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;
import org.sqlite.SQLiteConfig;

/**
 * Access to the node's database before the application context exists, for configuration that is stored in it. During
 * ahead-of-time processing and training runs the database is neither opened nor read, because its content only matters at run time.
 */
public final class EarlyDatabase {

    private static final int BUSY_TIMEOUT_MILLIS = 5_000;

    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final String TABLE = "SELECT 1 FROM sqlite_schema WHERE type IN ('table', 'view') AND name = ?";

    private EarlyDatabase() {}

    /**
     * Runs a query on the database file, which a node may have open. Returns empty if the file or the table does not
     * exist, or if the file is damaged.
     *
     * @param table table or view that the query requires
     * @throws CorrosionException if the file cannot be read
     */
    public static Optional<List<Row>> read(Path database, String table, Statement query) {
        if (isBuildTime() || database.toFile().length() == 0) { // SQLite would delete the WAL of an empty file
            return Optional.empty();
        }
        Object[] parameters = query.parameters().stream().map(String::valueOf).toArray();
        SQLiteConfig config = new SQLiteConfig();
        config.setBusyTimeout(BUSY_TIMEOUT_MILLIS);
        config.setReadOnly(WalFile.requiresReadOnly(database));
        try (Connection connection =
                NativeLibrary.connect(config, database.toAbsolutePath().toString())) {
            PlainSql.execute(connection, "PRAGMA query_only = ON");
            return PlainSql.number(connection, TABLE, table) == 0
                    ? Optional.empty()
                    : Optional.of(PlainSql.list(connection, query.sql(), PlainSql::row, parameters));
        } catch (SQLException e) {
            if (NodeProvider.isDamage(e)) {
                // For other damage, the node repairs itself or says what to do when it is opened.
                return NodeProvider.setOldWalAside(database) ? read(database, table, query) : Optional.empty();
            }
            throw new CorrosionException("Failed to read the database " + database + ": " + e.getMessage(), e);
        }
    }

    /** Returns whether this is ahead-of-time processing or a training run, which must leave no file and contact nobody. */
    public static boolean isBuildTime() {
        return SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING) || TrainingRun.isActive();
    }

    /** Returns whether this is a dry run of the schema, in which no node may be opened. */
    public static boolean isDryRun(Binder binder) {
        return binder.bind("corrosion.schema.dry-run", Boolean.class).orElseGet(() -> false);
    }

    /** See {@link NodeProvider#queryCluster}. */
    public static Optional<List<Row>> readSeedNode(CorrosionOptions options, String table, Statement query) {
        return new NodeProvider().queryCluster(options, table, query);
    }

    /** Returns what ends a dry run that cannot go on without data of the cluster. */
    public static CorrosionException endOfDryRun(String reason) {
        return SchemaDryRunException.undecided(reason);
    }

    /**
     * Opens the node of an existing database until it has caught up with a peer, and closes it. The node keeps the schema that it last
     * had: that of the options lacks what beans declare, which a migration would drop.
     *
     * @param patience how long to wait for a peer to answer
     * @param limit how long to wait in all while data arrives
     * @return whether there is nothing to wait for: the node has caught up, is the only one or is meant to run alone, or is running already
     * @throws CorrosionException if the node cannot be opened
     */
    public static boolean catchUp(CorrosionOptions options, Duration patience, Duration limit) {
        // A directory of development mode must not return to the members that it remembers.
        if (NodeProvider.isOpen(options.database()) || DataDirectories.isShared(options.database())) {
            return true;
        }
        CorrosionOptions.Builder unchanged = options.withoutSchema();
        NodeProvider.storedSchema(options.database()).forEach(unchanged::schema);
        try (Corrosion node = Corrosion.open(unchanged.build())) {
            return SyncWaits.await(
                    SyncWaits.outcomes(node, state -> state.may(SyncState.Permission.STOP_WAITING), patience)
                            .take(limit));
        }
    }

    /**
     * Opens the node, waits until it has received the data of a peer, and closes it. The application context opens it
     * again later. Changes to tables that are not declared in the options are kept in the database until the tables are
     * declared.
     *
     * @param timeout how long to wait while no data arrives
     * @return whether the node has received the data; also true without seed nodes, because the node is then the first
     *     or the only one
     * @throws CorrosionException if the node cannot be opened
     */
    public static boolean fetch(CorrosionOptions options, Duration timeout) {
        if (isBuildTime()) {
            return true;
        }
        try (Corrosion node = Corrosion.open(options)) {
            if (options.cluster().bootstrap().isEmpty()) {
                return true;
            }
            // New nodes begin a cluster when their own timeout ends, which is often the same. A seed node that is
            // merely standalone may have lost its volume, and must not start without its configuration.
            return SyncWaits.await(
                    node,
                    state -> state.synced() || (state.first() && state.may(SyncState.Permission.ANSWER)),
                    timeout.plus(options.waitForSync() == null ? Duration.ZERO : GRACE));
        }
    }
}
