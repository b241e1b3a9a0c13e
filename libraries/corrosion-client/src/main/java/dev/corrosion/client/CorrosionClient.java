package dev.corrosion.client;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.Backup;
import dev.corrosion.BackupProgress;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Internal;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Operations;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.SyncState;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteResult;
import dev.corrosion.client.protocol.AgentMessage;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.PositionSupport.Observer;
import dev.corrosion.internal.SpooledRows;
import dev.corrosion.internal.UnflushedWriteException;
import dev.corrosion.sql.binding.ParameterBinder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * Node of another process, an agent, which is used over its HTTP API. Needs no database, native library or open port of its
 * own.
 *
 * <p>If the connection is lost, the client connects to the same or the next agent. Meanwhile, calls wait up to {@link
 * ClientOptions#requestTimeout}, and subscriptions continue afterwards without missing or repeating a change: what happened in
 * between arrives as one step. If an agent cannot continue a subscription, the client receives the result again and emits the
 * difference, after another {@link SubscriptionEvent.Columns} with the new ID.
 *
 * <p>The client also leaves an agent that cannot write, if another one can.
 *
 * <p>{@link #dataSource} and {@link #revoke} are not available.
 */
public final class CorrosionClient implements Corrosion, NodeInternals.Provider {

    private static final long CHECK_MILLIS = 50;
    private static final Duration MAX_ROUND_TRIP = Duration.ofSeconds(2);

    /** Parts of a backup that may arrive before they are written. */
    private static final int BACKUP_PARTS = 8;

    /** The end of the connection ends a backup earlier. */
    private static final Duration MAX_BACKUP = Duration.ofDays(1);

    private final AgentLink link;

    /** Whether calls wait for an agent if there is none. */
    private final boolean waiting;

    private final SubscriberThreads delivery = new SubscriberThreads();
    private final ClientOperations operations = new ClientOperations(this);
    private final ClientInternals internals;

    private CorrosionClient(AgentLink link, boolean waiting) {
        this.link = link;
        this.waiting = waiting;
        this.internals = new ClientInternals(this, link);
    }

    /**
     * Connects to an agent.
     *
     * @throws CorrosionException if no agent answers in time, or one refuses this client
     */
    public static CorrosionClient connect(ClientOptions options) {
        return start(new AgentLink(options, false));
    }

    /** Like {@link #connect}, but also to an agent that lacks the data of its cluster. For its status and members: queries may miss rows. */
    public static CorrosionClient connectForDiagnostics(ClientOptions options) {
        return start(new AgentLink(options, true));
    }

    /** Returns a client that never connects, for a start that must contact nobody. Queries return no rows, and writes fail at once. */
    @Internal
    public static CorrosionClient unconnected() {
        return new CorrosionClient(new AgentLink(EmptyAgent.OPTIONS, false), true);
    }

    private static CorrosionClient start(AgentLink link) {
        link.start();
        return new CorrosionClient(link, true);
    }

    /** Returns this client with calls that fail if no agent is connected, instead of waiting for one. */
    public CorrosionClient withoutWaiting() {
        return new CorrosionClient(link, false);
    }

    /** Returns the identity of the agent's node, which changes when the client continues with another agent. */
    @Override
    public ActorId actorId() {
        return link.isUnused() ? EmptyAgent.STATUS.actorId() : welcome().actorId();
    }

    /** Returns the agent that is used, and waits for one if there is none. */
    private AgentMessage.Welcome welcome() {
        return get(link.requireConnection()).welcome();
    }

    /** Returns the ID by which agents know this client. */
    public UUID id() {
        return link.client();
    }

    /** Returns the address of this machine from which the agent is used; empty if there is no connection. */
    public Optional<InetAddress> localAddress() {
        if (link.isUnused()) {
            return Optional.of(InetAddress.getLoopbackAddress());
        }
        return link.localAddress();
    }

    /**
     * State of the connection.
     *
     * @param agent address of the agent that is used; empty if none answers
     * @param lostFor time since the connection was lost; zero while there is one
     * @param problem reason why there is none, and what to do
     */
    public record Connection(Optional<URI> agent, Duration lostFor, Optional<String> problem) {}

    /** Returns the state of the connection. Does not wait. */
    public Connection connection() {
        return link.state();
    }

    /**
     * Emits the identity of the agent's node on subscription, and after each new connection, also if it is the same. Rows that
     * exist only while this client is connected have to be written again then.
     */
    public Flux<ActorId> connections() {
        return delivery.of(
                link.connections().map(connection -> connection.welcome().actorId()));
    }

    /**
     * Sets statements that the agent executes as a transaction when this process is gone without having reset them, for example
     * because it was killed. They are not executed when the agent itself stops, or when this client leaves it because it
     * cannot write.
     *
     * @param key identifies the statements, to replace or reset them
     * @param statements empty to reset them
     */
    public void onDisconnect(String key, Statement... statements) {
        link.onDisconnect(key, stored(statements), false);
    }

    @Override
    public WriteResult write(Statement... statements) {
        return write(CallOrigin.APPLICATION, null, statements).result();
    }

    @Override
    public AcknowledgedWrite write(Acknowledgement wanted, Statement... statements) {
        return write(CallOrigin.APPLICATION, wanted, statements);
    }

    AcknowledgedWrite write(CallOrigin origin, @Nullable Acknowledgement wanted, Statement... statements) {
        Operation.Write write = new Operation.Write(stored(statements), wanted);
        Observer observer = origin == CallOrigin.APPLICATION ? link.observer() : Observer.NONE;
        long start = System.nanoTime();
        while (true) {
            AgentConnection open = get(link.withOwnWrites(origin), remaining(start));
            Answer answer = new Answer(observer);
            RunningCall call = open.call(write, 1, answer);
            try {
                return get(
                        answer.result.asMono(),
                        remaining(start).plus(wanted == null ? Duration.ZERO : wanted.timeout()));
            } catch (CorrosionException e) {
                call.cancel();
                if (e.equals(answer.refusal)) {
                    throw UnflushedWriteException.isReportedBy(e)
                            ? new UnknownOutcomeException(String.valueOf(e.getMessage()), e)
                            : e;
                }
                if (!call.withdraw()) {
                    throw new UnknownOutcomeException(
                            e.getMessage()
                                    + " during a transaction, which may still be committed: check before executing it again",
                            e);
                }
                if (!(e instanceof DisconnectedException) || remaining(start).isNegative()) {
                    throw e;
                }
            }
        }
    }

    private Duration remaining(long startNanos) {
        return link.requestTimeout().minusNanos(System.nanoTime() - startNanos);
    }

    /** Answer to a transaction. */
    private final class Answer implements RunningCall.Results {
        private final Sinks.One<AcknowledgedWrite> result = Sinks.one();
        private final Observer observer;
        private volatile @Nullable RuntimeException refusal;

        Answer(Observer observer) {
            this.observer = observer;
        }

        @Override
        public void next(Object value) {
            AcknowledgedWrite written = (AcknowledgedWrite) value;
            link.written().add(written.result().actorId(), written.result().version());
            if (written.result().version() > 0) {
                observer.written(written.result().actorId(), written.result().version());
            }
            result.tryEmitValue(written);
        }

        @Override
        public void failed(RuntimeException error) {
            refusal = error instanceof DisconnectedException ? null : error;
            result.tryEmitError(error);
        }
    }

    @Override
    public void await(ActorId actorId, long version, Duration timeout) {
        Operation.Await wait = new Operation.Await(actorId, version, timeout);
        get(stream(wait, Object.class).then(Mono.just(true)), timeout.plus(link.requestTimeout()));
        link.written().add(actorId, version); // queries must return it, also on the next agent
    }

    @Internal
    @Override
    public NodeInternals internals() {
        return internals;
    }

    @Override
    public List<Row> query(Statement statement) {
        return query(CallOrigin.APPLICATION, statement);
    }

    List<Row> query(CallOrigin origin, Statement statement) {
        if (link.isUnused()) {
            return List.of();
        }
        List<Operation.Rows> parts = all(
                link.withOwnWrites(origin),
                new Operation.Query(ParameterBinder.STANDARD.bind(statement)),
                Operation.Rows.class);
        return parts.size() == 1
                ? parts.get(0).rows()
                : parts.stream().flatMap(part -> part.rows().stream()).toList();
    }

    /** Like {@link #query(Statement)}, also in that it begins again with another agent. */
    @Internal
    public void query(Statement statement, SpooledRows rows) {
        if (!link.isUnused()) {
            Operation query = new Operation.Query(ParameterBinder.STANDARD.bind(statement));
            get(new Retries()
                    .run(link.withOwnWrites(CallOrigin.APPLICATION), open -> ResultStream.of(
                                    open, query, Operation.Rows.class)
                            .doFirst(rows::clear)
                            .doOnNext(part -> part.rows().forEach(rows::add))
                            .then(Mono.just(true))
                            .flux())
                    .next());
        }
    }

    /** Emits the rows of a query as fast as they are requested. Fails if the connection is lost after the first row. */
    public Flux<Row> rows(Statement statement) {
        Operation query = new Operation.Query(ParameterBinder.STANDARD.bind(statement));
        return Flux.defer(() -> new Retries().run(link.withOwnWrites(CallOrigin.APPLICATION), open -> {
                    AtomicBoolean begun = new AtomicBoolean();
                    return ResultStream.of(open, query, Operation.Rows.class)
                            .doOnNext(part -> begun.set(true))
                            .onErrorMap(
                                    e -> e instanceof DisconnectedException && begun.get(),
                                    e -> new CorrosionException(
                                            e.getMessage() + ": the result is incomplete, run the query again", e));
                }))
                .timeout(Mono.delay(link.requestTimeout()))
                .onErrorMap(TimeoutException.class, e -> noAnswer(link.requestTimeout(), e))
                .publishOn(Pool.elastic(), 4)
                .concatMapIterable(Operation.Rows::rows, 1);
    }

    @Override
    public Flux<SubscriptionEvent> subscribe(Statement statement, SubscriptionOptions options) {
        return subscribe(CallOrigin.APPLICATION, statement, options);
    }

    Flux<SubscriptionEvent> subscribe(CallOrigin origin, Statement statement, SubscriptionOptions options) {
        return delivery.of(
                ResumingSubscription.of(link, origin, ParameterBinder.STANDARD.bindSubscribed(statement), options));
    }

    @Override
    public Optional<Statement> subscription(UUID subscription) {
        return one(new Operation.FindSubscription(subscription), Operation.FoundSubscription.class)
                .statement();
    }

    @Override
    public Flux<TableUpdate> updates(String table) {
        return updates(CallOrigin.APPLICATION, table);
    }

    Flux<TableUpdate> updates(CallOrigin origin, String table) {
        Operation.Updates follow = new Operation.Updates(table);
        TableUpdate missed = new TableUpdate(table, TableUpdate.Type.ANY, List.of(), null, 0);
        Mono<AgentConnection> connection = link.caughtUp(origin);
        return delivery.of(Flux.defer(() -> {
            // Unless the agent listens when subscribing returns, ANY follows the call: who then reads misses nothing.
            AtomicReference<@Nullable Thread> subscribing = new AtomicReference<>(Thread.currentThread());
            return connection
                    .flatMapMany(open -> ResultStream.of(open, follow, TableUpdate.class)
                            .doOnNext(update -> link.seen().add(update.actor(), update.version()))
                            .mergeWith(Mono.fromSupplier(() ->
                                    subscribing.compareAndSet(Thread.currentThread(), null) && hasReceivedAll(open)
                                            ? null
                                            : missed)))
                    .retryWhen(Retries.whenDisconnected())
                    .mergeWith(Mono.fromRunnable(() -> subscribing.set(null)));
        }));
    }

    /** Waits briefly, if this thread may, until the agent has handled the calls so far. */
    private boolean hasReceivedAll(AgentConnection connection) {
        Operation nothing = new Operation.OnDisconnect(id().toString(), List.of());
        try {
            return !Schedulers.isInNonBlockingThread()
                    && get(ResultStream.of(connection, nothing, Object.class).then(Mono.just(true)), MAX_ROUND_TRIP);
        } catch (CorrosionException e) {
            return false;
        }
    }

    @Override
    public SubscriptionPlan explain(Statement statement) {
        return one(new Operation.Explain(ParameterBinder.STANDARD.bindSubscribed(statement)), SubscriptionPlan.class);
    }

    @Override
    public Flux<List<Row>> live(Statement statement) {
        return live(CallOrigin.APPLICATION, statement);
    }

    Flux<List<Row>> live(CallOrigin origin, Statement statement) {
        return delivery.latest(stream(
                        link.caughtUp(origin),
                        new Operation.Live(ParameterBinder.STANDARD.bindSubscribed(statement)),
                        Operation.Rows.class)
                .doOnNext(result -> {
                    if (result.versions() != null) {
                        result.versions().forEach(link.seen()::add);
                    }
                })
                .map(Operation.Rows::rows));
    }

    @Override
    public Flux<List<Member>> members() {
        return delivery.latest(
                stream(new Operation.Members(), Operation.MemberList.class).map(Operation.MemberList::members));
    }

    /** Not available. */
    @Override
    public DataSource dataSource(DataSourceOptions options) {
        throw new CorrosionException(
                "a client of an agent has no DataSource: use CorrosionTemplate, or remove corrosion.agent to run a node in"
                        + " this application");
    }

    /** Makes a backup of the agent's database and writes it to a file of this machine. */
    @Override
    public Backup backup(Path target) {
        return backup(target, BackupProgress.NONE);
    }

    /** Like {@link #backup(Path)}. The progress is reported twice: while the agent writes the backup, and while it arrives. */
    @Override
    public Backup backup(Path target, BackupProgress progress) {
        try (BackupFile file = BackupFile.create(target, progress)) {
            return get(
                    link.requireConnection()
                            .flatMapMany(
                                    open -> ResultStream.of(open, new Operation.Backup(), Operation.BackupPart.class))
                            .publishOn(Pool.elastic(), BACKUP_PARTS)
                            .doOnNext(file::add)
                            .then(Mono.fromSupplier(file::complete)),
                    MAX_BACKUP);
        } catch (IOException | UncheckedIOException e) {
            throw new CorrosionException("no backup was written to " + target + ": " + e, e);
        }
    }

    /** Returns the status of the agent's node. */
    @Override
    public NodeStatus status() {
        return link.isUnused() ? EmptyAgent.STATUS : one(new Operation.Status(), NodeStatus.class);
    }

    @Internal
    @Override
    public SyncState syncState() {
        return one(new Operation.States(), SyncState.class);
    }

    @Internal
    @Override
    public Flux<SyncState> syncStates() {
        return delivery.latest(stream(new Operation.States(), SyncState.class));
    }

    /** Returns the ports of lost nodes of which the agent knows that they have refused a connection. */
    @Internal
    public Operation.PortList refusedPorts() {
        return link.isUnused() ? Operation.PortList.NONE : one(new Operation.RefusedPorts(), Operation.PortList.class);
    }

    /** Emits {@link #refusedPorts} now and after each change. */
    @Internal
    public Flux<Operation.PortList> liveRefusedPorts() {
        return delivery.latest(stream(new Operation.RefusedPorts(), Operation.PortList.class));
    }

    @Override
    public Operations operations() {
        return operations;
    }

    /** Disconnects. The agent's node continues to run. */
    @Override
    public void close() {
        link.close();
    }

    <T> T one(Operation operation, Class<T> type) {
        return get(stream(operation, type).next());
    }

    <T> List<T> all(Operation operation, Class<T> type) {
        return all(link.requireConnection(), operation, type);
    }

    private <T> List<T> all(Mono<AgentConnection> connection, Operation operation, Class<T> type) {
        return get(new Retries()
                .run(connection, open -> ResultStream.of(open, operation, type)
                        .collectList()
                        .flux())
                .next());
    }

    /** Endless operations complete when the client is closed; others fail. */
    private <T> Flux<T> stream(Operation operation, Class<T> type) {
        return stream(operation.isEndless() ? link.connection() : link.requireConnection(), operation, type);
    }

    /** Executes an operation that may be repeated on a new connection. */
    private <T> Flux<T> stream(Mono<AgentConnection> connection, Operation operation, Class<T> type) {
        return Flux.defer(() -> {
            Retries retries = new Retries();
            return retries.run(
                    connection, open -> ResultStream.of(open, operation, type).doOnNext(result -> retries.answered()));
        });
    }

    private <T> T get(Mono<T> result) {
        return get(result, link.requestTimeout());
    }

    /**
     * Waits without {@link Mono#block}, which some threads may not call. Time without an agent counts from its loss, so that
     * callers do not all wait for one that stays away.
     */
    private <T> T get(Mono<T> result, Duration timeout) {
        CompletableFuture<T> future = result.toFuture();
        try {
            long millis = timeout.minus(link.state().lostFor()).toMillis();
            return Objects.requireNonNull(await(future, Math.max(0, millis)));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException known) {
                known.addSuppressed(new CorrosionException("called here"));
                throw known;
            }
            throw new CorrosionException(String.valueOf(e.getMessage()), e);
        } catch (TimeoutException e) {
            throw noAnswer(timeout, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CorrosionException("interrupted while waiting for an agent", e);
        } finally {
            future.cancel(false);
        }
    }

    private CorrosionException noAnswer(Duration timeout, TimeoutException cause) {
        return new CorrosionException(
                link.state().problem().orElse("no answer from the agent within " + timeout.toMillis() + " ms"), cause);
    }

    private <T> T await(CompletableFuture<T> result, long millis)
            throws ExecutionException, InterruptedException, TimeoutException {
        long left = millis;
        while (!waiting && left > CHECK_MILLIS && link.state().agent().isPresent()) {
            try {
                return result.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                left -= CHECK_MILLIS;
            }
        }
        return result.get(waiting ? left : Math.min(left, CHECK_MILLIS), TimeUnit.MILLISECONDS);
    }

    static List<Statement> stored(Statement... statements) {
        return ParameterBinder.bindWrites(List.of(statements), ParameterBinder.STANDARD::bind);
    }
}
