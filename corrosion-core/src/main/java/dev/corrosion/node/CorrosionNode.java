package dev.corrosion.node;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Backup;
import dev.corrosion.BackupProgress;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Operations;
import dev.corrosion.Row;
import dev.corrosion.SchemaPlan;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.SyncState;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.LogContext;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.PeerRowsReader;
import dev.corrosion.internal.QueryReport;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.internal.SpooledRows;
import dev.corrosion.internal.TransactionHook;
import dev.corrosion.jdbc.DataSources;
import dev.corrosion.node.antientropy.AntiEntropy;
import dev.corrosion.node.antientropy.SyncServer;
import dev.corrosion.node.damage.DamageWatch;
import dev.corrosion.node.damage.Healing;
import dev.corrosion.node.keys.KeyGenerator;
import dev.corrosion.node.lookups.PeerLookups;
import dev.corrosion.node.members.MemberStore;
import dev.corrosion.node.members.Membership;
import dev.corrosion.node.members.SeedResolver;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.Bandwidth;
import dev.corrosion.node.runtime.DiskProbe;
import dev.corrosion.node.runtime.Futures;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.StallDetector;
import dev.corrosion.node.security.NodeSecurity;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.node.snapshot.Backups;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.node.time.ClockSkew;
import dev.corrosion.node.time.RowExpiry;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.node.tombstones.TombstoneCollector;
import dev.corrosion.node.verify.Verifier;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.subscription.Subscriptions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** A running node: creates its components in the order of their dependencies, connects them, and closes them in reverse order. */
final class CorrosionNode implements SupervisedNode {

    private static final NodeLog log = new NodeLog(CorrosionNode.class);

    private final CorrosionOptions options;
    private final NodeContext context;
    private final SeedResolver seeds;
    private final ExecutorService readers;
    private final Subscriptions subscriptions;
    private final Membership membership;
    private final Replication replication;
    private final AntiEntropy antiEntropy;
    private final Verifier verifier;
    private final NodeSecurity security;
    private final StallDetector stalls;
    private final DiskProbe disk;
    private final DataSources dataSources;
    private final NodeParts parts;
    private final NodeOperations operations;
    private final NodeQueries queries;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** For the calls that log on the thread of their caller. */
    private final LogContext logContext = LogContext.current();

    static CorrosionNode open(CorrosionOptions options, SnapshotPolicy policy, Host host) {
        return open(options, policy, host, null);
    }

    static CorrosionNode open(
            CorrosionOptions options, SnapshotPolicy policy, Host host, @Nullable SeedRegistry registry) {
        return new NodeStart(options, policy, host, registry).run();
    }

    CorrosionNode(
            NodeContext context,
            SeedResolver seeds,
            Subscriptions subscriptions,
            StartupState state,
            SnapshotPolicy policy) {
        this.options = context.options();
        this.context = context;
        this.seeds = seeds;
        this.subscriptions = subscriptions;
        this.readers = context.host().newExecutor("sync", SyncServer.THREADS, SyncServer.MAX_QUEUED);
        Bandwidth bandwidth = new Bandwidth(options.maxBytesPerSecond());
        WriteGuard guard = new WriteGuard(context);
        this.membership = new Membership(
                context, seeds, state.runs(), state.joining(), () -> subscriptions.changed(Set.of(MemberStore.TABLE)));
        HorizonAlignment horizons = new HorizonAlignment(context, membership, state.tombstones());
        this.replication = new Replication(
                context,
                membership,
                subscriptions,
                guard,
                bandwidth,
                received -> horizons.admits(received.from(), received.horizon()),
                horizons::mayPush,
                horizons::horizon);
        this.antiEntropy = new AntiEntropy(
                context,
                membership,
                subscriptions,
                horizons,
                replication,
                guard,
                bandwidth,
                policy,
                state.progress(context, membership, replication.applier()),
                readers);
        this.verifier = new Verifier(context, readers, membership, horizons, subscriptions, guard);
        this.security = new NodeSecurity(context, membership::ban);
        this.stalls = new StallDetector(
                context.host(),
                Map.of(
                        "event loop",
                        context.loop().occupation(),
                        "writer of the database",
                        context.database().writerActivity()),
                thread -> thread == context.database().writerActivity()
                        && antiEntropy.progress().isCopyingToJoin(),
                context.counters().stalls);
        this.disk = new DiskProbe(context.host(), context.database());
        this.dataSources = new DataSources(
                context.database(),
                DatabaseOptions.of(options),
                replication.writer()::writeAlone,
                replication.writer(),
                replication::beforeRead,
                () -> antiEntropy.progress().gate().pass(CallOrigin.APPLICATION),
                replication.priorityChanges());
        ClockSkew clocks = new ClockSkew(context, membership);
        KeyGenerator keys = new KeyGenerator(context, membership, state.runs());
        membership.addListener(keys);
        context.replica().keys().generateWith(replication.writer().functions().repeatable(keys::next));
        this.parts = new NodeParts(
                context,
                membership,
                replication,
                horizons,
                new TombstoneCollector(context, membership, horizons),
                antiEntropy,
                subscriptions,
                verifier,
                stalls,
                security,
                new Backups(context.database(), context.counters(), context.clock()),
                clocks,
                keys,
                new RowExpiry(context, clocks, antiEntropy, replication.writer(), readers),
                new IdentityRenewal(context, replication.writer(), membership, antiEntropy.progress()),
                new DamageWatch(context, membership, antiEntropy),
                new Healing(context, antiEntropy, horizons, this::carriedOver),
                new PeerLookups(context, membership, replication, antiEntropy, subscriptions),
                new HandOver(context, membership, seeds, antiEntropy.client(), replication.writer()));
        this.queries = new NodeQueries(parts, this::requireOpen);
        this.operations = new NodeOperations(
                parts,
                new TableStatistics(context, horizons::horizon, readers),
                seeds,
                policy.isNever() ? null : antiEntropy::replaceDatabase);
    }

    private void carriedOver(long version) {
        subscriptions.changed(
                context.replica().tables().stream().map(ReplicatedTable::name).collect(Collectors.toSet()));
        replication.publish(version, null);
    }

    void start(StartupState state) {
        state.damage().ifPresent(parts.damage()::foundAtStart);
        parts.healing().start(state.healing());
        replication.start(antiEntropy.client()::report, parts.identity()::giveUp);
        parts.identity().start(state.joining());
        membership.reportCopiesTo(parts.identity());
        parts.horizons().start(new TombstoneListener(parts));
        parts.tombstones().start();
        context.transport().start(new PeerMessageRouter(parts));
        security.start();
        membership.start(state.members());
        antiEntropy.start();
        verifier.start();
        parts.damage().start();
        if (state.unfinished() != null) {
            parts.identity().complete(state.unfinished(), () -> syncState().isCurrent());
        }
        reload().followTableOptions();
        var address = context.transport().address();
        log.debug("Node {} ({}) listens on {}", options.name(), actorId(), address);
    }

    @Override
    public ActorId actorId() {
        return context.self();
    }

    @Override
    public WriteResult write(CallOrigin origin, Statement... statements) {
        antiEntropy.progress().gate().pass(origin);
        return Futures.join(queue(origin, List.of(statements)));
    }

    @Override
    public @Nullable CompletableFuture<WriteResult> submit(CallOrigin origin, List<Statement> statements) {
        return antiEntropy.progress().gate().isOpen(origin) ? queue(origin, statements) : null;
    }

    CompletableFuture<WriteResult> queue(CallOrigin origin, List<Statement> statements) {
        requireOpen();
        if (statements.isEmpty()) {
            throw new WriteException("a transaction needs at least one statement", -1, null);
        }
        boolean traced = origin == CallOrigin.APPLICATION;
        return dataSources.submit(
                statements, (all, next, rows) -> replication.writer().write(all, next, rows, traced));
    }

    @Override
    public @Nullable OpenTransaction transaction(DataSource source, Supplier<Connection> connection) {
        return dataSources.transaction(source, connection);
    }

    @Override
    public boolean callerHasTransaction() {
        return dataSources.callerHasTransaction();
    }

    @Override
    public List<QueryReport> subscribedQueries() {
        return subscriptions.reports();
    }

    @Override
    public Flux<Void> followPeers(PeerRowsReader reader) {
        return parts.lookups().follow(reader);
    }

    @Override
    public boolean hasPriority(List<Statement> statements) {
        return replication.priority().areWrittenBy(statements);
    }

    @Override
    public AcknowledgedWrite write(CallOrigin origin, Acknowledgement wanted, Statement... statements) {
        CompletableFuture<AcknowledgedWrite> answers = acknowledged(write(origin, statements), wanted);
        try {
            dataSources.receiveUntil(answers); // the peers may be waiting for an acknowledgement of this node
        } catch (SQLException e) {
            log.debug("Waiting for acknowledgements while a transaction holds the writer: {}", e.getMessage());
        }
        return Futures.join(answers);
    }

    @Override
    public void await(ActorId actorId, long version, Duration timeout) {
        requireOpen();
        if (actorId.equals(actorId()) && dataSources.callerHasWritten(version)) {
            return; // the caller's transaction sees its own write
        }
        CompletableFuture<Void> applied = awaited(actorId, version, timeout);
        if (!applied.isDone() && !timeout.isZero()) {
            try {
                dataSources.receiveUntil(applied); // the node applies no version while a transaction holds the writer
            } catch (SQLException e) {
                throw new AwaitTimeoutException(String.valueOf(e.getMessage()));
            }
        }
        Futures.join(applied);
    }

    CompletableFuture<AcknowledgedWrite> acknowledged(WriteResult write, Acknowledgement wanted) {
        return replication.acknowledgements().collect(write, wanted);
    }

    @Override
    public CompletableFuture<Void> awaited(ActorId actorId, long version, Duration timeout) {
        requireOpen();
        return replication.acknowledgements().awaited(actorId, version, timeout);
    }

    @Override
    public CompletableFuture<Map<ActorId, Long>> unapplied() {
        requireOpen();
        return replication.unapplied();
    }

    @Override
    public void observe(Observer observer) {
        antiEntropy.progress().gate().observe(observer);
        replication.writer().observe(observer);
    }

    @Override
    public DataSource serverDataSource(DataSourceOptions options) {
        requireOpen();
        return dataSources.create(options);
    }

    @Override
    public List<Row> query(CallOrigin origin, Statement statement) {
        return queries.query(origin, statement);
    }

    @Override
    public void spool(Statement statement, SpooledRows rows) {
        rows.keepBeside(options.database());
        forEachRow(statement, rows::add);
    }

    @Override
    public void forEachRow(CallOrigin origin, Statement statement, Consumer<Row> action) {
        queries.forEachRow(origin, statement, action);
    }

    @Override
    public Flux<SubscriptionEvent> subscribe(CallOrigin origin, Statement statement, SubscriptionOptions subscribed) {
        return queries.subscribe(origin, statement, subscribed);
    }

    @Override
    public Optional<Statement> subscription(UUID subscription) {
        requireOpen();
        return subscriptions.find(subscription);
    }

    @Override
    public Flux<TableUpdate> updates(String table) {
        return subscriptions.updates(table);
    }

    @Override
    public SubscriptionPlan explain(Statement statement) {
        requireOpen();
        return subscriptions.explain(statement);
    }

    @Override
    public Flux<List<Row>> live(CallOrigin origin, Statement statement) {
        return queries.live(origin, statement);
    }

    @Override
    public Flux<List<Member>> members() {
        return membership.changes(context.host().subscribers());
    }

    @Override
    public List<Row> memberRows(MemberQuery query) {
        requireOpen();
        return membership.rows().query(query);
    }

    @Override
    public Flux<List<Row>> liveMemberRows(MemberQuery query) {
        return Flux.defer(() -> {
            requireOpen();
            return membership.rows().live(query, context.host().subscribers());
        });
    }

    @Override
    public NodeStatus status() {
        requireOpen();
        return StatusReport.of(parts);
    }

    @Override
    public Optional<String> unavailable() {
        return syncState().unavailable();
    }

    @Override
    public SyncState syncState() {
        return antiEntropy.progress().state();
    }

    @Override
    public Flux<SyncState> syncStates() {
        return antiEntropy.progress().states();
    }

    @Override
    public Operations operations() {
        requireOpen();
        return operations;
    }

    @Override
    public Backup backup(Path target, BackupProgress progress) {
        requireOpen();
        parts.horizons().backingUp();
        return logContext.call(() -> parts.backups().write(target, progress));
    }

    @Override
    public List<String> examineBackups(List<Path> backups) {
        requireOpen();
        return parts.backups().examine(backups);
    }

    @Override
    public SchemaPlan migrate(List<SchemaSource> schema, boolean allowDestructive) {
        requireOpen();
        SchemaReload reload = reload();
        return reload.finish(Futures.join(reload.submit(schema, allowDestructive)));
    }

    SchemaReload reload() {
        return new SchemaReload(parts);
    }

    @Override
    public void revoke(Collection<String> entries) {
        requireOpen();
        logContext.run(() -> security.revoke(entries));
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            logContext.run(this::stop);
        }
    }

    private void stop() {
        NodeStop.close(context.database(), dataSources::close);
        TransactionHook.release(this);
        handOver().await(true);
        NodeStop.awaitLeave(leave());
        NodeStop.close(context.database(), this::release);
        QueuedLog.LINES.flush(1); // the process may end next
    }

    /** Closes all components without telling the other members. */
    void release() {
        seeds.close();
        releaseExceptSeeds();
    }

    /** Leaves the seed nodes and their registry to the node that takes this one's place. */
    void releaseExceptSeeds() {
        stalls.close();
        security.close();
        disk.close();
        parts.damage().close();
        parts.healing().close();
        parts.lookups().close();
        antiEntropy.stop();
        readers.shutdownNow();
        context.transport().close();
        context.loop().close();
        membership.rows().close();
        subscriptions.close();
        context.database().close();
        antiEntropy.deleteFiles();
        log.debug("Node {} is closed", options.name());
    }

    @Override
    public NodeParts parts() {
        return parts;
    }

    Future<Void> healable() {
        return parts.damage().healable();
    }

    Verifier verifier() {
        return verifier;
    }

    private void requireOpen() {
        if (closed.get()) {
            throw new CorrosionException("the node is closed");
        }
    }
}
