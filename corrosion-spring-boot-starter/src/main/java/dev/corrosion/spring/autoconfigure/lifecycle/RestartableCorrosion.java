package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.Backup;
import dev.corrosion.BackupProgress;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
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
import dev.corrosion.WriteResult;
import dev.corrosion.client.ContinuedSubscription;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.PeerRowsReader;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.SpooledRows;
import dev.corrosion.internal.TransactionHook;
import dev.corrosion.internal.WithoutLocalNode;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.internal.ConcurrencyFailures;
import dev.corrosion.spring.internal.SubscriberErrors;
import dev.corrosion.spring.transaction.JoiningCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Node of an application context. It is opened when the bean is created, so that dependent beans can use it
 * immediately, and closed and opened again when the context is stopped and started, as for paused test contexts and
 * before checkpoints.
 *
 * <p>It is the first bean to start and the last to stop. When the context is closed, the stop keeps the node open; it
 * is closed on destruction, after all dependent beans, whose destroy methods can still write.
 *
 * <p>{@link #live} and {@link #members} publish the current state: they emit nothing while the node is closed and
 * continue with the next one. Subscriptions and updates publish individual changes. They continue too if {@link
 * LiveStreams} ends them. Otherwise they complete when the node is closed, or fail if that is for a new actor ID.
 */
public final class RestartableCorrosion extends ForwardingInternals
        implements SmartLifecycle, SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(RestartableCorrosion.class);

    private final Supplier<Corrosion> opener;
    private final BooleanSupplier endsForGood;
    private final HandOverTime handOverTime;
    private final RestartableStreams streams = new RestartableStreams();
    private final RestartableOperations operations =
            new RestartableOperations(() -> current().operations());
    private final List<RestartableCorrosion> named = new CopyOnWriteArrayList<>();
    private volatile @Nullable Corrosion node;

    /** Why there is no working node, if the node cannot tell that itself. */
    private volatile @Nullable Throwable failure;

    /** Whether the first node has been checked for an older copy, and reopened if it was one. */
    private volatile boolean checked;

    private volatile Observer observer = Observer.NONE;
    private volatile boolean leftOpen;
    private volatile boolean needsNewId;
    private boolean closed;

    /** Whether the last node was closed with transactions that may exist only on its disk. */
    private volatile boolean closedWithoutHandOver;

    /** Revocations by {@link #revoke}, which also apply to the next node. */
    private final Set<String> revoked = new LinkedHashSet<>();

    /**
     * Opens the first node.
     *
     * @param opener opens a node; called again after the previous one has been closed
     * @param endsForGood returns whether a stop is followed by {@link #close}
     */
    public RestartableCorrosion(Supplier<Corrosion> opener, BooleanSupplier endsForGood, HandOverTime handOverTime) {
        this.handOverTime = handOverTime;
        this.opener = opener;
        this.endsForGood = endsForGood;
        start();
    }

    /** Opens the node of a named database, which from then on starts after this node and stops before it. */
    public RestartableCorrosion openAnother(Supplier<Corrosion> opening) {
        RestartableCorrosion other = new RestartableCorrosion(opening, endsForGood, handOverTime);
        named.add(other);
        return other;
    }

    /** Returns the nodes of the named databases, and then this one. */
    public Stream<RestartableCorrosion> all() {
        return Stream.concat(named.stream(), Stream.of(this));
    }

    @Override
    public Backup backup(Path target, BackupProgress progress) {
        return current().backup(target, progress);
    }

    @Override
    public synchronized void start() {
        if (closed) {
            throw new CorrosionException(
                    "The node is closed and cannot be started again; create a new application context");
        }
        if (node == null) {
            Corrosion opened = opener.get();
            if (!revoked.isEmpty()) {
                opened.revoke(revoked);
            }
            handOverTime.reset();
            node = opened;
            observe(observer);
            failure = null;
            leftOpen = false;
            closedWithoutHandOver = false;
            needsNewId = false;
            NodeInternals.of(opened).supervise(() -> needsNewId = true, endsForGood);
            operations.opened(opened.operations());
            streams.opened(opened);
        }
        named.forEach(RestartableCorrosion::start);
    }

    @Override
    public void afterSingletonsInstantiated() {
        TransactionHook.reinstall(); // other beans may have added hooks
        all().forEach(RestartableCorrosion::checkFirstNode); // before the beans start that follow the nodes
    }

    /**
     * Reopens a first node whose database is an older copy, since only the next one gets all the rows. The caller does that, as the
     * beans are still being created.
     */
    private void checkFirstNode() {
        Corrosion first = checked ? null : current();
        if (first != null) {
            boolean reopens = NodeInternals.of(first).mustReopenFirst().join();
            synchronized (this) {
                if (reopens && first.equals(node)) {
                    log.warn("Reopening Corrosion with a new actor ID");
                    all().forEach(RestartableCorrosion::closeForReopening);
                    start();
                }
                checked = true;
            }
        }
    }

    /** Returns the open node for SQL. */
    Corrosion forSql(CallOrigin origin) {
        if (!checked && origin == CallOrigin.APPLICATION) {
            checkFirstNode();
        }
        return current();
    }

    /** Like {@link #forSql}, for a stream, whose subscriber must not block. The streams of modules wait for the node's data too. */
    private <T> Flux<T> afterCheck(CallOrigin origin, Flux<T> results) {
        if (origin != CallOrigin.APPLICATION) {
            return results;
        }
        CompletableFuture<?> wait = observer.beforeSql(); // the node cannot tell whose stream it is
        Flux<T> stream = wait.isDone()
                ? results
                : results.delaySubscription(Mono.fromFuture(wait, true).publishOn(Pool.elastic()));
        if (checked) {
            return stream;
        }
        return Flux.defer(() -> checked || !ofOpenNode().mustReopenFirst().getNow(true)
                ? stream
                : Mono.fromRunnable(this::checkFirstNode)
                        .subscribeOn(Pool.elastic())
                        .thenMany(stream));
    }

    public boolean needsNewId() {
        return needsNewId;
    }

    /** Closes the node for a new actor ID or after an error, which the application does not expect. */
    public synchronized void closeForReopening() {
        streams.reopens(node);
        closeNode();
    }

    /** Records a failure that health shows until another node has been opened. */
    public void failed(Throwable cause) {
        failure = cause;
    }

    /** Returns whether closing the last node has not succeeded, so that it may still hold its file and its port. */
    public boolean isLeftOpen() {
        return leftOpen;
    }

    @Override
    public Optional<Throwable> threadFailure() {
        return Optional.ofNullable(failure).or(ofOpenNode()::threadFailure);
    }

    @Override
    public synchronized void stop() {
        if (!endsForGood.getAsBoolean()) {
            named.forEach(RestartableCorrosion::stop);
            closeNode();
        }
    }

    @Override
    public boolean isRunning() {
        return node != null;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            TransactionHook.release(this);
            closeNode();
            streams.complete();
        }
    }

    @Override
    public boolean leaveCluster() {
        if (!endsForGood.getAsBoolean()) {
            return false;
        }
        ofOpenNode().limitHandOver(handOverTime.left());
        return ofOpenNode().leaveCluster();
    }

    /** Includes the nodes of the named databases. */
    @Override
    public boolean handOverBeforeClose() {
        boolean succeeded = true;
        for (RestartableCorrosion each : all().toList()) {
            NodeInternals open = each.ofOpenNode();
            open.limitHandOver(handOverTime.left());
            succeeded &= open.handOverBeforeClose() && !each.closedWithoutHandOver;
        }
        handOverTime.reset(); // the shutdown has not begun, and may write more
        return succeeded;
    }

    /** Includes the nodes of the named databases. */
    @Override
    public boolean hasHandOverFailed() {
        return all().anyMatch(each -> each.closedWithoutHandOver);
    }

    @Override
    public Optional<CorrosionException> unlessDiskStalls(DiskWait wait, Runnable work) {
        boolean mayGiveUp = wait == DiskWait.WRITE || endsForGood.getAsBoolean();
        return (mayGiveUp ? ofOpenNode() : new WithoutLocalNode(this)).unlessDiskStalls(wait, work);
    }

    private void closeNode() {
        Corrosion open = node;
        if (open != null) {
            node = null;
            streams.closed();
            // The next node has the same disk, and a failed one may be unable to hand over.
            boolean recovers = streams.isReopened(open) && !closed;
            NodeInternals internals = NodeInternals.of(open);
            internals.limitHandOver(recovers ? Duration.ZERO : handOverTime.left());
            closedWithoutHandOver = recovers && !internals.facts().mayStopLast();
            leftOpen = true;
            try {
                open.close();
            } finally {
                if (internals.hasHandOverFailed()) {
                    closedWithoutHandOver = true;
                }
            }
            leftOpen = false;
        }
    }

    /** Returns the open node. */
    Corrosion current() {
        Corrosion open = node;
        if (open == null && !checked) {
            synchronized (this) { // another thread is in checkFirstNode
                open = node;
            }
        }
        if (open == null) {
            throw new CorrosionException(
                    "The node is closed because its application context was stopped or closed, or is being reopened");
        }
        return open;
    }

    @Override
    NodeInternals ofOpenNode() {
        Corrosion open = node;
        return open == null ? new WithoutLocalNode(this) : NodeInternals.of(open);
    }

    @Override
    public ActorId actorId() {
        return current().actorId();
    }

    @Override
    public WriteResult write(CallOrigin origin, Statement... statements) {
        return ConcurrencyFailures.translated(
                () -> NodeInternals.of(forSql(origin)).write(origin, statements));
    }

    @Override
    public @Nullable CompletableFuture<WriteResult> submit(CallOrigin origin, List<Statement> statements) {
        return NodeInternals.of(current()).submit(origin, statements);
    }

    @Override
    public Flux<Void> followPeers(PeerRowsReader reader) {
        return streams.acrossRestarts(open -> NodeInternals.of(open).followPeers(reader));
    }

    @Override
    public AcknowledgedWrite write(CallOrigin origin, Acknowledgement wanted, Statement... statements) {
        return ConcurrencyFailures.translated(
                () -> NodeInternals.of(forSql(origin)).write(origin, wanted, statements));
    }

    @Override
    public void await(ActorId actorId, long version, Duration timeout) {
        JoiningCalls.separately(joining.current(), () -> {
            current().await(actorId, version, timeout);
            return true;
        });
    }

    @Override
    public CompletableFuture<Void> awaited(ActorId actor, long version, Duration timeout) {
        Corrosion open = node;
        return open == null
                ? CompletableFuture.failedFuture(new CorrosionException("the node is closed"))
                : NodeInternals.of(open).awaited(actor, version, timeout);
    }

    @Override
    public CompletableFuture<Map<ActorId, Long>> unapplied() {
        Corrosion open = node;
        return open == null
                ? CompletableFuture.completedFuture(Map.of())
                : NodeInternals.of(open).unapplied();
    }

    @Override
    public synchronized void observe(Observer observer) {
        this.observer = observer;
        ofOpenNode().observe(observer);
    }

    @Override
    public List<Row> query(CallOrigin origin, Statement statement) {
        return NodeInternals.of(forSql(origin)).query(origin, statement);
    }

    @Override
    public void spool(Statement statement, SpooledRows rows) {
        NodeInternals.of(forSql(CallOrigin.APPLICATION)).spool(statement, rows);
    }

    @Override
    public void forEachRow(CallOrigin origin, Statement statement, Consumer<Row> action) {
        NodeInternals.of(forSql(origin)).forEachRow(origin, statement, action);
    }

    @Override
    public Flux<SubscriptionEvent> subscribe(CallOrigin origin, Statement statement, SubscriptionOptions options) {
        return afterCheck(
                origin,
                streams.changes(
                        this,
                        open -> open.subscribe(statement, options),
                        () -> new ContinuedSubscription(statement, options)::on));
    }

    @Override
    public Optional<Statement> subscription(UUID subscription) {
        return current().subscription(subscription);
    }

    @Override
    public Flux<TableUpdate> updates(String table) {
        TableUpdate missed = new TableUpdate(table, TableUpdate.Type.ANY, List.of(), null, 0);
        return streams.changes(this, open -> open.updates(table), () -> {
            AtomicBoolean begun = new AtomicBoolean();
            // Who reads the table after ANY misses nothing, since the node listens by then.
            return open -> begun.getAndSet(true)
                    ? open.updates(table).mergeWith(Mono.just(missed)).publishOn(Pool.elastic(), 1)
                    : open.updates(table);
        });
    }

    @Override
    public SubscriptionPlan explain(Statement statement) {
        return current().explain(statement);
    }

    @Override
    public Flux<List<Row>> live(CallOrigin origin, Statement statement) {
        return afterCheck(origin, streams.acrossRestarts(open -> open.live(statement)))
                .transform(SubscriberErrors::signalled);
    }

    @Override
    public Flux<List<Member>> members() {
        return streams.acrossRestarts(Corrosion::members).transform(SubscriberErrors::signalled);
    }

    @Override
    public List<Row> memberRows(MemberQuery query) {
        return query.read(current());
    }

    @Override
    public Flux<List<Row>> liveMemberRows(MemberQuery query) {
        return streams.acrossRestarts(query::live).transform(SubscriberErrors::signalled);
    }

    @Override
    public DataSource serverDataSource(DataSourceOptions options) {
        return new RestartableDataSource(this, options);
    }

    @Override
    public Optional<String> unavailable() {
        Corrosion open = node;
        return open == null ? Optional.empty() : open.unavailable();
    }

    @Override
    public SyncState syncState() {
        return current().syncState();
    }

    @Override
    public Flux<SyncState> syncStates() {
        return streams.acrossRestarts(Corrosion::syncStates);
    }

    @Override
    public NodeStatus status() {
        return current().status();
    }

    @Override
    public SchemaPlan migrate(List<CorrosionOptions.SchemaSource> schema, boolean allowDestructive) {
        return current().migrate(schema, allowDestructive);
    }

    @Override
    public synchronized void revoke(Collection<String> entries) {
        current().revoke(entries);
        revoked.addAll(entries);
    }

    @Override
    public Operations operations() {
        return operations;
    }
}
