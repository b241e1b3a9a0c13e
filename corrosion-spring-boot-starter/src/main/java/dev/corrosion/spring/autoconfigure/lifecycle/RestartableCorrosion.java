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
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.SyncState;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteResult;
import dev.corrosion.client.ContinuedSubscription;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.PeerRowsReader;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.PositionSupport;
import dev.corrosion.internal.QueryReport;
import dev.corrosion.internal.SpooledRows;
import dev.corrosion.internal.TransactionHook;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.internal.BoundTransaction;
import dev.corrosion.spring.internal.ConcurrencyFailures;
import dev.corrosion.spring.internal.LatestValue;
import dev.corrosion.spring.internal.StreamEnd;
import dev.corrosion.spring.internal.SubscriberErrors;
import dev.corrosion.sql.Untraced;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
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
public final class RestartableCorrosion
        implements Corrosion,
                NodeInternals,
                PositionSupport,
                SpooledRows.Source,
                SmartLifecycle,
                SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(RestartableCorrosion.class);

    private final Supplier<Corrosion> opener;
    private final BooleanSupplier endsForGood;
    private final HandOverTime handOverTime;
    private final LatestValue<Optional<Corrosion>> nodes = new LatestValue<>();
    private final RestartableOperations operations =
            new RestartableOperations(() -> current().operations());
    private final List<RestartableCorrosion> named = new CopyOnWriteArrayList<>();
    private volatile @Nullable Corrosion node;

    /** The last node that was closed for a new actor ID. Weak, since it has the results of its subscriptions. */
    private volatile WeakReference<@Nullable Corrosion> renewed = new WeakReference<>(null);

    /** Why there is no working node, if the node cannot tell that itself. */
    private volatile @Nullable Throwable failure;

    /** Whether the first node has been checked for an older copy, and reopened if it was one. */
    private volatile boolean checked;

    private volatile Observer observer = Observer.NONE;
    private volatile boolean leftOpen;
    private volatile boolean needsNewId;
    private boolean closed;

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
    public Backup backup(Path target) {
        return current().backup(target);
    }

    @Override
    public Backup backup(Path target, BackupProgress progress) {
        return current().backup(target, progress);
    }

    @Override
    public List<String> examineBackups(List<Path> backups) {
        return NodeInternals.of(node).examineBackups(backups);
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
            needsNewId = false;
            NodeInternals.of(opened).whenRenewalIsDue(() -> needsNewId = true);
            NodeInternals.of(opened).finishesWhen(endsForGood);
            operations.opened(opened.operations());
            nodes.set(Optional.of(opened));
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
    Corrosion forSql() {
        if (!checked && Untraced.isApplication()) {
            checkFirstNode();
        }
        return current();
    }

    /** Like {@link #forSql}, for a stream, whose subscriber must not block. */
    private <T> Flux<T> afterCheck(Flux<T> results) {
        if (!Untraced.isApplication()) {
            return results;
        }
        CompletableFuture<?> wait = observer.beforeSql(); // the node cannot tell whose stream it is
        Flux<T> stream = wait.isDone()
                ? results
                : results.delaySubscription(Mono.fromFuture(wait, true).publishOn(Pool.elastic()));
        if (checked) {
            return stream;
        }
        return Flux.defer(
                () -> checked || !NodeInternals.of(node).mustReopenFirst().getNow(true)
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
        renewed = new WeakReference<>(node);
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
        return Optional.ofNullable(failure).or(NodeInternals.of(node)::threadFailure);
    }

    @Override
    public boolean hasDiskFailure() {
        return NodeInternals.of(node).hasDiskFailure();
    }

    @Override
    public boolean hasDamagedRows() {
        return NodeInternals.of(node).hasDamagedRows();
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
            nodes.complete();
        }
    }

    @Override
    public boolean leaveCluster() {
        if (!endsForGood.getAsBoolean()) {
            return false;
        }
        NodeInternals.of(node).limitHandOver(handOverTime.left());
        return NodeInternals.of(node).leaveCluster();
    }

    /** Includes the nodes of the named databases. */
    @Override
    public boolean handOverBeforeClose() {
        boolean succeeded = true;
        for (RestartableCorrosion each : all().toList()) {
            NodeInternals open = NodeInternals.of(each.node);
            open.limitHandOver(handOverTime.left());
            succeeded &= open.handOverBeforeClose();
        }
        handOverTime.reset(); // the shutdown has not begun, and may write more
        return succeeded;
    }

    @Override
    public Optional<CorrosionException> unlessDiskStalls(DiskWait wait, Runnable work) {
        boolean mayGiveUp = wait == DiskWait.WRITE || endsForGood.getAsBoolean();
        return NodeInternals.of(mayGiveUp ? node : null).unlessDiskStalls(wait, work);
    }

    @Override
    public Optional<InetAddress> advertisedHost() {
        return NodeInternals.of(node).advertisedHost();
    }

    @Override
    public void moveTo(InetAddress address) {
        NodeInternals.of(node).moveTo(address);
    }

    @Override
    public boolean requiresData() {
        return NodeInternals.of(node).requiresData();
    }

    @Override
    public boolean isOnlySeed() {
        return NodeInternals.of(node).isOnlySeed();
    }

    @Override
    public CompletableFuture<Boolean> noMemberHasMissingVersions() {
        return NodeInternals.of(node).noMemberHasMissingVersions();
    }

    @Override
    public boolean mayStopLast() {
        return NodeInternals.of(node).mayStopLast();
    }

    @Override
    public void reportIncident(String subject, String text) {
        NodeInternals.of(node).reportIncident(subject, text);
    }

    private void closeNode() {
        Corrosion open = node;
        if (open != null) {
            node = null;
            nodes.set(Optional.empty());
            // The next node has the same disk, and a failed one may be unable to hand over.
            boolean recovers = open.equals(renewed.get()) && !closed;
            NodeInternals.of(open).limitHandOver(recovers ? Duration.ZERO : handOverTime.left());
            leftOpen = true;
            open.close();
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

    private <T> Flux<T> acrossRestarts(Function<Corrosion, Flux<T>> source) {
        return nodes.asFlux().switchMap(now -> now.map(source).orElseGet(Flux::never));
    }

    /** Returns the stream of the open node, and those of the next ones if the subscriber has an end of its own. */
    private <T> Flux<T> changes(Function<Corrosion, Flux<T>> ofOne, Supplier<Function<Corrosion, Flux<T>>> ofEach) {
        return Flux.<T>deferContextual(context -> {
                    if (context.hasKey(StreamEnd.class)) {
                        return oneAfterTheOther(ofEach.get());
                    }
                    Corrosion open = current();
                    return ofOne.apply(open)
                            .concatWith(Mono.defer(() -> open.equals(renewed.get())
                                    ? Mono.error(
                                            new SubscriptionLostException(
                                                    "the node is opened again: subscribe again"
                                                            + " without a position, or use CorrosionTemplate, whose streams go on"))
                                    : Mono.empty()));
                })
                .transform(SubscriberErrors::signalled);
    }

    /** Unlike {@link #acrossRestarts}, delivers all that a node has emitted before it turns to the next. */
    private <T> Flux<T> oneAfterTheOther(Function<Corrosion, Flux<T>> source) {
        return nodes.asFlux()
                .onBackpressureLatest()
                .concatMap(
                        now -> now.map(open ->
                                        Flux.defer(() -> source.apply(open)).onErrorComplete(e -> !open.equals(node)))
                                .orElseGet(Flux::empty),
                        1);
    }

    @Override
    public ActorId actorId() {
        return current().actorId();
    }

    @Override
    public WriteResult write(Statement... statements) {
        return ConcurrencyFailures.translated(() -> forSql().write(statements));
    }

    @Override
    public @Nullable CompletableFuture<WriteResult> submit(List<Statement> statements) {
        return NodeInternals.of(current()).submit(statements);
    }

    @Override
    public @Nullable OpenTransaction transaction(DataSource source, Supplier<Connection> connection) {
        return NodeInternals.of(node).transaction(source, connection);
    }

    @Override
    public boolean callerHasTransaction() {
        return NodeInternals.of(node).callerHasTransaction();
    }

    @Override
    public @Nullable List<QueryReport> subscribedQueries() {
        return NodeInternals.of(node).subscribedQueries();
    }

    @Override
    public Flux<Void> followPeers(PeerRowsReader reader) {
        return acrossRestarts(open -> NodeInternals.of(open).followPeers(reader));
    }

    @Override
    public boolean hasPriority(List<Statement> statements) {
        return NodeInternals.of(node).hasPriority(statements);
    }

    @Override
    public AcknowledgedWrite write(Acknowledgement wanted, Statement... statements) {
        // A deregistration waits for other nodes too, and may be called in a transaction.
        BoundTransaction bound = Untraced.isApplication() ? BoundTransaction.current(this) : null;
        if (bound != null) {
            BoundTransaction.requireAcknowledgeable(bound.transaction());
        }
        return ConcurrencyFailures.translated(() -> forSql().write(wanted, statements));
    }

    @Override
    public void await(ActorId actorId, long version, Duration timeout) {
        current().await(actorId, version, timeout);
    }

    @Override
    public CompletableFuture<Void> awaited(ActorId actor, long version, Duration timeout) {
        return node instanceof PositionSupport open
                ? open.awaited(actor, version, timeout)
                : CompletableFuture.failedFuture(new CorrosionException("the node is closed"));
    }

    @Override
    public synchronized void observe(Observer observer) {
        this.observer = observer;
        if (node instanceof PositionSupport open) {
            open.observe(observer);
        }
    }

    @Override
    public List<Row> query(Statement statement) {
        return forSql().query(statement);
    }

    @Override
    public void query(Statement statement, SpooledRows rows) {
        rows.fill(forSql(), statement);
    }

    @Override
    public void forEachRow(Statement statement, Consumer<Row> action) {
        forSql().forEachRow(statement, action);
    }

    @Override
    public Flux<SubscriptionEvent> subscribe(Statement statement, SubscriptionOptions options) {
        return afterCheck(changes(
                open -> open.subscribe(statement, options), () -> new ContinuedSubscription(statement, options)::on));
    }

    @Override
    public Optional<Statement> subscription(UUID subscription) {
        return current().subscription(subscription);
    }

    @Override
    public Flux<TableUpdate> updates(String table) {
        TableUpdate missed = new TableUpdate(table, TableUpdate.Type.ANY, List.of(), null, 0);
        return changes(open -> open.updates(table), () -> {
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
    public Flux<List<Row>> live(Statement statement) {
        return afterCheck(acrossRestarts(open -> open.live(statement))).transform(SubscriberErrors::signalled);
    }

    @Override
    public Flux<List<Member>> members() {
        return acrossRestarts(Corrosion::members).transform(SubscriberErrors::signalled);
    }

    @Override
    public DataSource dataSource(DataSourceOptions options) {
        DataSource source = serverDataSource(options);
        TransactionHook.acquire(this);
        return source;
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
        return acrossRestarts(Corrosion::syncStates);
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
