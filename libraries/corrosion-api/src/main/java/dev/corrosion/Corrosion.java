package dev.corrosion;

import dev.corrosion.spi.CorrosionProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;
import reactor.core.publisher.Flux;

/**
 * A node of the cluster: a full copy of an SQLite database whose replicated tables converge with those of all other
 * nodes.
 *
 * <p>All methods are thread-safe. {@link #write} and {@link #query} block until SQLite has finished or their timeout
 * ends. The fluxes are cold: they start when they are subscribed to.
 */
public interface Corrosion extends AutoCloseable {

    /**
     * Opens the database, applies the schema, starts listening and joins the cluster. Returns as soon as the node can
     * be used; unreachable peers neither delay nor fail the start.
     *
     * @throws SchemaException if the schema is invalid; the database is unchanged
     * @throws InsecureClusterException if other machines can reach the address and no security is configured
     * @throws CorrosionException if the database or the address cannot be used
     */
    static Corrosion open(CorrosionOptions options) {
        return provider().open(options);
    }

    /**
     * Returns the steps with which {@link #open} would migrate the database to the declared schema. A dry run that
     * changes nothing, even while another process uses the database. Rows are not checked: whether they satisfy a new
     * constraint is found out only when the schema is applied. Without {@link CorrosionOptions#allowDestructiveSchema},
     * opening rejects a destructive plan; only with it, the plan contains tables that are no longer declared.
     *
     * <p>Also asks the seed nodes, without joining, and compares the schema with the {@linkplain SchemaPlan#cluster cluster}. If
     * no member answers within 10 seconds, the plan says so.
     *
     * @throws SchemaException if the schema is invalid, the database cannot be migrated to it, or the cluster would refuse it even
     *     with {@code allowDestructiveSchema}
     */
    static SchemaPlan plan(CorrosionOptions options) {
        return provider().plan(options);
    }

    /**
     * Loads everything that the first {@link #open} of a process needs: native libraries, ciphers and classes. Calling
     * it on another thread during the start of an application saves about half a second. Optional; nothing stays open.
     *
     * @throws CorrosionException if no node could be opened in this process
     */
    static void preload() {
        provider().preload();
    }

    /**
     * Like {@link #preload()}, and derives the key of the cluster from the secret in these options, which takes long. Only
     * the secrets and the path of the database are used.
     *
     * @throws CorrosionException if no node could be opened in this process
     */
    static void preload(CorrosionOptions options) {
        provider().preload(options);
    }

    private static CorrosionProvider provider() {
        return ServiceLoader.load(CorrosionProvider.class, Corrosion.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new CorrosionException("no " + CorrosionProvider.class.getName()
                        + " on the class path: add corrosion-core; if this is a shaded jar, merge META-INF/services"));
    }

    /** Returns the identity of this database. */
    ActorId actorId();

    /**
     * Executes the statements as one atomic transaction, which becomes one version of this actor. Returns when it is
     * on the local disk, or with {@link Synchronous#NORMAL} after the commit; the version is then replicated in the background.
     *
     * <p>With Spring's bean, this method, {@link #query} and {@link #forEachRow} join the transaction that the calling thread has on the
     * node's DataSource. The statements are then committed or rolled back with it, and refused if it is read-only.
     *
     * @throws WriteException if a statement fails; the transaction is rolled back
     * @throws CorrosionException if the write exceeds {@link CorrosionOptions#writeTimeout}, too many writes are
     *     queued, or the database cannot be written. If the disk fails or hangs after the commit, the message says that the
     *     outcome is unknown
     */
    WriteResult write(Statement... statements);

    /**
     * Executes a transaction and waits until other members have it on their disks.
     *
     * @return the acknowledgements received in time; the transaction is committed whether or not they are sufficient
     * @throws WriteException if a statement fails; the transaction is rolled back. Spring's bean also refuses the call in a
     *     transaction
     * @throws CorrosionException see {@link #write(Statement...)}
     */
    AcknowledgedWrite write(Acknowledgement wanted, Statement... statements);

    /**
     * Waits until a version of any actor is applied here, so that {@link #query} returns its changes. Use it to read
     * what was written on another node; see {@link WriteResult}.
     *
     * @param timeout how long to wait
     * @throws AwaitTimeoutException if the version was not applied in time
     * @throws CorrosionException if too many calls are waiting
     */
    void await(ActorId actorId, long version, Duration timeout);

    /**
     * Executes a query on the last committed state of this node.
     *
     * @throws CorrosionException if the statement is not a query, fails, or exceeds
     *     {@link CorrosionOptions#queryTimeout}
     */
    List<Row> query(Statement statement);

    /** Like {@link #query(Statement)}, but a node passes on each row without keeping it. The action must be quick: it holds a read connection. */
    default void forEachRow(Statement statement, Consumer<Row> action) {
        query(statement).forEach(action);
    }

    /** Subscribes with {@link SubscriptionOptions#DEFAULT}. */
    default Flux<SubscriptionEvent> subscribe(Statement statement) {
        return subscribe(statement, SubscriptionOptions.DEFAULT);
    }

    /**
     * Subscribes to the result of a query: first the current rows, then every change. Supports any SELECT whose result
     * depends on rows only. Equal queries share their evaluation. Errors of the query are signalled as
     * {@link CorrosionException}. A subscriber that is too slow fails with {@link SubscriptionLagException}, or
     * receives combined changes, depending on the options.
     */
    Flux<SubscriptionEvent> subscribe(Statement statement, SubscriptionOptions options);

    /**
     * Returns the query of a subscription that {@link SubscriptionOptions#from} can continue: an active one, or a
     * durable one of an earlier run. Empty if there is none.
     *
     * @param subscription id from {@link SubscriptionEvent.Columns}
     */
    Optional<Statement> subscription(UUID subscription);

    /**
     * Reports the keys of the rows that are written to a replicated table from now on, and whether the rows exist. Of
     * several consecutive writes to a row, only the last is reported. Cheaper than a subscription, since no rows are
     * kept in memory. A subscriber that is too slow fails with {@link SubscriptionLagException}.
     */
    Flux<TableUpdate> updates(String table);

    /**
     * Explains how a subscription to a query would be kept up to date.
     *
     * @throws CorrosionException if the query does not support subscriptions
     */
    SubscriptionPlan explain(Statement statement);

    /**
     * Emits the whole result of a query in its order, now and after every change. A slow subscriber receives the latest
     * result only.
     */
    Flux<List<Row>> live(Statement statement);

    /**
     * Emits all members except this node, now and after every change. A slow subscriber receives the latest list only.
     */
    Flux<List<Member>> members();

    /** Returns a JDBC data source with {@link DataSourceOptions#defaults()}. */
    default DataSource dataSource() {
        return dataSource(DataSourceOptions.defaults());
    }

    /**
     * Returns a JDBC data source for this database. A committed transaction becomes a version like one of
     * {@link #write}. When the node closes, open transactions are rolled back. No connection pool is needed.
     *
     * @throws CorrosionException if the node is closed
     */
    DataSource dataSource(DataSourceOptions options);

    /** Returns the status of this node. Reads the database; use {@link #operations} for frequent measurements. */
    NodeStatus status();

    /**
     * Returns the reason, with the progress, while this node lacks the data of its cluster, so that an empty result would
     * mislead. Servers refuse their clients meanwhile; the methods of this interface work on what is there. Does not block.
     *
     * @see CorrosionOptions.Builder#waitForSync
     */
    default Optional<String> unavailable() {
        return Optional.empty();
    }

    /** Returns whether this node has the data of its cluster. Does not block, except in the client of an agent. */
    @Internal
    SyncState syncState();

    /** Emits {@link #syncState} now and after every change. A slow subscriber receives the latest state only. */
    @Internal
    Flux<SyncState> syncStates();

    /**
     * Revokes nodes and certificates, in addition to {@link CorrosionOptions#revoked}: links to them are closed, and
     * they are excluded from the membership of this node. Valid until this node is closed; add them to the options as
     * well. Call it on all nodes, since each one decides for itself.
     *
     * @param entries actor ids, hexadecimal serial numbers of certificates, or SHA-256 fingerprints of certificates
     * @throws IllegalArgumentException if an entry is none of these, or is this node
     */
    default void revoke(Collection<String> entries) {
        throw new UnsupportedOperationException("this node does not support revocation");
    }

    /**
     * Writes a consistent copy of the database to a new file while the node runs. Blocks until the copy is verified and
     * on disk; reads and writes continue. Do not copy the files of an open database in another way.
     *
     * <p>The copy is an independent database: a node opened on it has all its content, and a new identity.
     *
     * @param target path of a file that does not exist, in an existing directory
     * @throws CorrosionException if the file exists, or the copy fails; then nothing is left of it
     */
    default Backup backup(Path target) {
        throw new UnsupportedOperationException("this node does not support backups");
    }

    /**
     * Writes a backup like {@link #backup(Path)} and reports its progress. An interrupt of the calling thread cancels it.
     *
     * @param progress called on any thread
     */
    default Backup backup(Path target, BackupProgress progress) {
        return backup(target);
    }

    /**
     * Migrates the database to another declared schema while the node runs, completely or not at all. Takes the place of
     * {@link CorrosionOptions#schema} until this node is closed. Writes wait meanwhile.
     *
     * @param schema complete new declaration
     * @param allowDestructive see {@link CorrosionOptions#allowDestructiveSchema}
     * @return executed steps
     * @throws SchemaException if the schema is invalid; the database is unchanged
     */
    default SchemaPlan migrate(List<CorrosionOptions.SchemaSource> schema, boolean allowDestructive) {
        throw new UnsupportedOperationException("this node cannot change its schema while it runs");
    }

    /** Returns measurements and operations for operators. */
    Operations operations();

    /**
     * Waits up to 30 s until another member has the transactions of this node, and logs a warning if none has. Then leaves the cluster,
     * completes running work and closes the database. Further calls do nothing.
     */
    @Override
    void close();
}
