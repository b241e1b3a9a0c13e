package dev.corrosion.spring;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Internal;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.Caller;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Resumption;
import dev.corrosion.internal.Threads;
import dev.corrosion.spring.internal.SubscriberErrors;
import dev.corrosion.spring.observation.CorrosionObservation;
import dev.corrosion.spring.observation.StatementObservations;
import dev.corrosion.spring.transaction.BlockedChain;
import dev.corrosion.spring.transaction.JoiningCalls;
import dev.corrosion.spring.transaction.TimedBlock;
import dev.corrosion.spring.transaction.TransactionParticipation;
import dev.corrosion.spring.transaction.TransactionParticipation.Joined;
import dev.corrosion.sql.binding.ParameterBinder;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/**
 * Reactive access to a node.
 *
 * <p>Rows are mapped to records, beans, maps or simple values: each column sets the record component, constructor parameter
 * or property of the same name, ignoring case and underscores. A constructor parameter without a column is an error, as
 * is NULL for a primitive type; a column without a property is ignored. {@link CorrosionConversions} converts values in
 * both directions. For other mappings, pass a {@link RowMapper}.
 *
 * <p>Errors are signalled as {@link CorrosionException}: {@link ConstraintViolationException} and other {@link
 * dev.corrosion.WriteException}s, {@link RowMappingException}, {@link RowCountException}, {@link
 * dev.corrosion.AwaitTimeoutException}, {@link dev.corrosion.SubscriptionLagException}, {@link
 * dev.corrosion.SubscriptionLostException}.
 *
 * <p>All publishers are cold and may be subscribed to from any thread, including event loops: blocking work runs on
 * threads of this template, and events of live streams are delivered on threads that may block. Live streams do not end
 * by themselves; they complete when the application begins to stop.
 *
 * <p>A call joins the transaction of the node's DataSource if it is subscribed on the thread of that transaction, or belongs
 * to a chain on which that thread blocks. A write in a read-only transaction is refused. So are two that would outlive a
 * rollback: one with an {@link Acknowledgement} in a transaction, and one that is created in a
 * transaction and subscribed outside of it. Any other write is a transaction of its own. If a
 * transaction conflicts with such a write, it fails with Spring's {@code ConcurrencyFailureException}. Live streams show
 * only what is committed.
 */
public final class CorrosionTemplate implements AutoCloseable {

    private static final int MAX_QUEUED_CALLS = (int)
            Math.min(Integer.MAX_VALUE, (long) TimedBlock.MAX_THREADS * Schedulers.DEFAULT_BOUNDED_ELASTIC_QUEUESIZE);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Begins live streams, which reads the database. The threads of the calls would not do, since the application can block
     * them. Demand does not pass through here, or events could be delivered here as well.
     */
    private static final Scheduler SUBSCRIBING = Pool.scheduler("corrosion-subscribing", TimedBlock.MAX_THREADS);

    private final Corrosion corrosion;
    private final LiveStreams liveStreams;
    private final CorrosionConversions conversions;
    private final RowMappers mappers;
    private final StatementObservations observations;
    private final TransactionParticipation transactions;
    private final JoiningCalls joining;
    private final Pool threads = new Pool("corrosion-calls", TimedBlock.MAX_THREADS, MAX_QUEUED_CALLS);
    private final Map<Corrosion, CorrosionTemplate> otherDatabases = new ConcurrentHashMap<>();

    /** Unlike the pool's own scheduler, this one interrupts a call that is cancelled. */
    private final Scheduler calls = Schedulers.fromExecutorService(threads);

    /** Creates a template without JSON support. */
    public CorrosionTemplate(Corrosion corrosion, LiveStreams liveStreams) {
        this(corrosion, liveStreams, new CorrosionConversions());
    }

    /**
     * Creates a template whose live streams are completed by {@code liveStreams}. Closing the template does not close
     * {@code corrosion}.
     */
    public CorrosionTemplate(Corrosion corrosion, LiveStreams liveStreams, CorrosionConversions conversions) {
        this(corrosion, liveStreams, conversions, StatementObservations.NONE);
    }

    /** Creates a template with observations of its transactions and queries. */
    @Internal
    public CorrosionTemplate(
            Corrosion corrosion,
            LiveStreams liveStreams,
            CorrosionConversions conversions,
            StatementObservations observations) {
        this.corrosion = corrosion;
        this.liveStreams = liveStreams;
        this.conversions = conversions;
        this.mappers = new RowMappers(conversions);
        this.observations = observations;
        this.transactions = new TransactionParticipation(corrosion);
        this.joining = new JoiningCalls(NodeInternals.of(corrosion));
    }

    /** Executes statements as one atomic transaction; see {@link Corrosion#write}. */
    public Mono<WriteResult> execute(Statement... statements) {
        return write(statements, joined -> joining.write(joined, converted(statements)));
    }

    /** Executes statements as one atomic transaction; see {@link Corrosion#write}. */
    public Mono<WriteResult> execute(Collection<Statement> statements) {
        return execute(statements.toArray(Statement[]::new));
    }

    /** Executes one statement as a transaction. */
    public Mono<WriteResult> execute(String sql, @Nullable Object... params) {
        return execute(Statement.of(sql, params));
    }

    /**
     * Executes statements as one atomic transaction and completes when other nodes have stored it on disk or the
     * timeout expires; see {@link Corrosion#write(Acknowledgement, Statement...)}. Fails in a transaction.
     */
    public Mono<AcknowledgedWrite> execute(Acknowledgement wanted, Statement... statements) {
        return write(statements, joined -> joining.write(joined, wanted, converted(statements)));
    }

    /**
     * Executes statements as one atomic transaction and returns the rows of their RETURNING clauses, in order. If the
     * statements return rows of different types, use {@link WriteResult#returned} of {@link #execute(Statement...)} and
     * {@link #mapper}.
     */
    public <T> Flux<T> returning(Class<T> type, Statement... statements) {
        return returning(mappers.of(type), statements);
    }

    /** Executes statements as one atomic transaction and maps the rows of their RETURNING clauses. */
    public <T> Flux<T> returning(RowMapper<T> mapper, Statement... statements) {
        return execute(statements)
                .flatMapIterable(WriteResult::returned)
                .flatMapIterable(rows -> rows)
                .transform(SubscriberErrors::signalled)
                .map(mapper::map);
    }

    /** Completes when a version has been applied on this node; see {@link Corrosion#await}. */
    public Mono<Void> await(ActorId actorId, long version, Duration timeout) {
        return run((subscriber, joined) -> () -> JoiningCalls.separately(joined, () -> {
                    corrosion.await(actorId, version, timeout);
                    return true;
                }))
                .then();
    }

    /** Completes when a transaction of another node has been applied on this node. */
    public Mono<Void> await(WriteResult write, Duration timeout) {
        return await(write.actorId(), write.version(), timeout);
    }

    /** Returns the current rows of a query. */
    public <T> Flux<T> query(Class<T> type, String sql, @Nullable Object... params) {
        return query(type, Statement.of(sql, params));
    }

    /** Returns the current rows of a query. */
    public <T> Flux<T> query(RowMapper<T> mapper, String sql, @Nullable Object... params) {
        return query(mapper, Statement.of(sql, params));
    }

    /** Returns the current rows of a query. */
    public <T> Flux<T> query(Class<T> type, Statement statement) {
        return query(mappers.of(type, statement.sql()), statement);
    }

    /** Returns the current rows of a query. */
    public <T> Flux<T> query(RowMapper<T> mapper, Statement statement) {
        return QueryResults.of(
                        rows -> read(statement, (joined, bound) -> joining.spool(joined, bound, rows)),
                        () -> joining.current() != null)
                .transform(SubscriberErrors::signalled)
                .map(mapper::map);
    }

    /**
     * Returns the current row of a query, or empty if it has none or a simple value is NULL. Signals {@link RowCountException} if it has more
     * than one.
     */
    public <T> Mono<T> queryOne(Class<T> type, String sql, @Nullable Object... params) {
        return queryOne(type, Statement.of(sql, params));
    }

    /** Returns the current row of a query; see {@link #queryOne(Class, String, Object...)}. */
    public <T> Mono<T> queryOne(Class<T> type, Statement statement) {
        return queryOne(mappers.of(type, statement.sql()), statement);
    }

    /** Returns the current row of a query; see {@link #queryOne(Class, String, Object...)}. */
    public <T> Mono<T> queryOne(RowMapper<T> mapper, Statement statement) {
        return read(statement, joining::query).handle((rows, sink) -> {
            if (rows.size() > 1) {
                sink.error(new RowCountException(rows.size(), statement.sql()));
            } else if (!rows.isEmpty()) {
                Optional.ofNullable(RowMappers.mapNullable(mapper, rows.get(0))).ifPresent(sink::next);
            }
        });
    }

    /**
     * Returns the current rows of a query, each as an INSERT, followed by every change of its result. A subscriber that
     * falls far behind receives the latest state of each changed row instead of every change.
     */
    public <T> Flux<Change<T>> changes(Class<T> type, String sql, @Nullable Object... params) {
        return changes(mappers.of(type), sql, params);
    }

    /** Returns the current rows of a query and its changes; see {@link #changes(Class, String, Object...)}. */
    public <T> Flux<Change<T>> changes(RowMapper<T> mapper, String sql, @Nullable Object... params) {
        return changes(mapper, Statement.of(sql, params), SubscriptionOptions.DEFAULT.coalescing());
    }

    /**
     * Returns the current rows of a query and its changes with the given options, for example to wait for a transaction
     * first.
     */
    public <T> Flux<Change<T>> changes(Class<T> type, Statement statement, SubscriptionOptions options) {
        return changes(mappers.of(type), statement, options);
    }

    /** Returns the current rows of a query and its changes with the given options. */
    public <T> Flux<Change<T>> changes(RowMapper<T> mapper, Statement statement, SubscriptionOptions options) {
        return subscribe(mapper, statement, options)
                .mapNotNull(EventMapping::changeOf)
                .contextWrite(context -> context.put(Resumption.class, Resumption.NEVER));
    }

    /**
     * Subscribes to a query and returns its events with their metadata: the position to resume from, the row ID, and
     * the actor that caused the change. See {@link Corrosion#subscribe} for options and errors.
     */
    public <T> Flux<LiveEvent<T>> subscribe(Class<T> type, Statement statement, SubscriptionOptions options) {
        return subscribe(mappers.of(type), statement, options);
    }

    /** Subscribes to a query; see {@link #subscribe(Class, Statement, SubscriptionOptions)}. */
    public <T> Flux<LiveEvent<T>> subscribe(RowMapper<T> mapper, Statement statement, SubscriptionOptions options) {
        Flux<LiveEvent<T>> events = Flux.defer(() -> {
                    EventMapping<T> mapping = new EventMapping<>(mapper);
                    return corrosion
                            .subscribe(conversions.writeSubscribed(statement), options)
                            .mapNotNull(EventMapping.<SubscriptionEvent, @Nullable LiveEvent<T>>repeated(mapping::map));
                })
                .subscribeOn(SUBSCRIBING, false);
        return liveStreams.untilStop(events);
    }

    /**
     * Returns the complete result of a query, in its order, and again after each change. A slow subscriber may miss
     * intermediate results, but always receives the latest.
     */
    public <T> Flux<List<T>> live(Class<T> type, String sql, @Nullable Object... params) {
        return live(type, Statement.of(sql, params));
    }

    /** Returns the complete result of a query after each change; see {@link #live(Class, String, Object...)}. */
    public <T> Flux<List<T>> live(RowMapper<T> mapper, String sql, @Nullable Object... params) {
        return live(mapper, Statement.of(sql, params));
    }

    /** Returns the complete result of a query after each change; see {@link #live(Class, String, Object...)}. */
    public <T> Flux<List<T>> live(Class<T> type, Statement statement) {
        return live(mappers.of(type, statement.sql()), statement);
    }

    /** Returns the complete result of a query after each change; see {@link #live(Class, String, Object...)}. */
    public <T> Flux<List<T>> live(RowMapper<T> mapper, Statement statement) {
        Flux<List<T>> results = Flux.defer(() -> corrosion.live(conversions.writeSubscribed(statement)))
                .subscribeOn(SUBSCRIBING, false)
                .map(EventMapping.repeated(
                        rows -> rows.stream().map(mapper::map).toList()));
        return liveStreams.untilStop(results);
    }

    /** Returns the keys of rows written to a replicated table from now on; see {@link Corrosion#updates}. */
    public Flux<TableUpdate> updates(String table) {
        return liveStreams.untilStop(Flux.defer(() -> corrosion.updates(table)).subscribeOn(SUBSCRIBING, false));
    }

    /** Returns the mapper that this template uses for a type, for rows from other sources. */
    public <T> RowMapper<T> mapper(Class<T> type) {
        return mappers.of(type);
    }

    /**
     * Checks that rows with the given columns can be mapped to a type.
     *
     * @throws RowMappingException if they cannot
     */
    public void requireMappable(Class<?> type, List<String> columns) {
        mappers.require(type, columns);
    }

    /** Returns the mapper for deleted rows that have only their key. Fields that cannot be null get zero. */
    @Internal
    public <T> RowMapper<T> keyMapper(Class<T> type) {
        RowMapper<T> mapper = mappers.of(type);
        return mapper instanceof ObjectRowMapper<T> object ? row -> object.map(row, true) : mapper;
    }

    /** Returns the query of a listener with its parameters converted, as for {@link #subscribe}. */
    @Internal
    public Statement convertParameters(Statement query) {
        return conversions.writeSubscribed(query);
    }

    /**
     * Returns the template for one of the application's {@link CorrosionDatabases}, with the conversions and observations of
     * this one. It is closed with this one, but has its own threads, so that a busy database does not delay another.
     */
    public CorrosionTemplate forDatabase(Corrosion database) {
        if (database.equals(corrosion)) {
            return this;
        }
        return otherDatabases.computeIfAbsent(
                database, other -> new CorrosionTemplate(other, liveStreams, conversions, observations));
    }

    /** Closes the template that {@link #forDatabase} has returned for a database, if there is one. */
    @Internal
    public void closeTemplateOf(Corrosion database) {
        CorrosionTemplate other = otherDatabases.get(database);
        if (other != null) {
            other.close();
        }
    }

    /** Returns the underlying node. */
    public Corrosion corrosion() {
        return corrosion;
    }

    /**
     * Waits for running calls and releases the threads of this template. The node stays open. Closing a closed template
     * has no effect.
     */
    @Override
    public void close() {
        threads.shutdown();
        Threads.awaitOrInterrupt(threads, CLOSE_TIMEOUT.toSeconds());
        otherDatabases.values().forEach(CorrosionTemplate::close);
    }

    private <T> Mono<T> read(Statement statement, BiFunction<@Nullable Joined, Statement, T> query) {
        return run((subscriber, joined) -> observations.observed(
                CorrosionObservation.QUERY,
                List.of(statement),
                subscriber,
                () -> query.apply(joined, conversions.write(statement))));
    }

    private <T> Mono<T> write(Statement[] statements, Function<@Nullable Joined, T> work) {
        boolean createdInTransaction = joining.current() != null;
        return this.<T>run((subscriber, joined) -> {
                    Thread origin = Caller.current();
                    return observations.observed(CorrosionObservation.WRITE, List.of(statements), subscriber, () -> {
                        if (createdInTransaction && joined == null && statements.length > 0) {
                            throw TransactionParticipation.escaped(statements[0]);
                        }
                        return Caller.withOrigin(origin, () -> work.apply(joined));
                    });
                })
                .onErrorMap(ConstraintViolationException::translate);
    }

    /** Runs a call on a thread of the template, unless the subscribing or a blocked thread has a transaction. */
    private <T> Mono<T> run(BiFunction<ContextView, @Nullable Joined, Callable<T>> call) {
        return Mono.deferContextual(subscriber -> {
            BlockedChain chain = BlockedChain.of(subscriber);
            Function<@Nullable Joined, Callable<T>> work = in -> signallingErrors(call.apply(subscriber, in));
            if (chain == null && !TimedBlock.isBehindMovedCall()) {
                return withoutChain(work);
            }
            return Mono.fromDirect(actual -> Mono.defer(
                            () -> chain == null ? behindOtherChain(actual, work) : inChain(chain, actual, work))
                    .subscribe(actual));
        });
    }

    private <T> Mono<T> withoutChain(Function<@Nullable Joined, Callable<T>> work) {
        Joined joined = joining.current();
        return transactions.concernsSubscriber(joined)
                ? transactions.onSubscriber(joined, null, work.apply(joined))
                : onOwnThread(work.apply(null));
    }

    /** An operator may have woken another caller, as by a future. A rollback must not undo the write of that caller. */
    private <T> Mono<T> behindOtherChain(Object subscriber, Function<@Nullable Joined, Callable<T>> work) {
        return BlockedChain.mayBeOfOperator(BlockedChain.lastStage(subscriber))
                ? withoutChain(work)
                : onOwnThread(work.apply(null));
    }

    private <T> Mono<T> inChain(
            BlockedChain ofContext, Object subscriber, Function<@Nullable Joined, Callable<T>> work) {
        Object last = BlockedChain.lastStage(subscriber);
        BlockedChain chain = last instanceof BlockedChain nested ? nested : ofContext;
        Joined joined = joining.current();
        if (!chain.queues(last) && transactions.concernsSubscriber(joined)) {
            return transactions.onSubscriber(joined, chain, work.apply(joined));
        }
        Mono<T> blocked =
                BlockedChain.isDetached(last) ? null : transactions.inChain(chain, BlockedChain.isShared(last), work);
        return blocked != null ? blocked : onOwnThread(work.apply(null));
    }

    private <T> Mono<T> onOwnThread(Callable<T> call) {
        return Mono.fromCallable(call).subscribeOn(calls).transform(SubscriberErrors::signalled);
    }

    /** Reactor throws these errors instead of signalling them, so the caller would wait for ever. */
    private static <T> Callable<T> signallingErrors(Callable<T> call) {
        return () -> {
            try {
                return call.call();
            } catch (VirtualMachineError | LinkageError e) {
                throw Errors.ofApplication(e);
            }
        };
    }

    private Statement[] converted(Statement[] statements) {
        return ParameterBinder.bindWrites(List.of(statements), conversions::write)
                .toArray(Statement[]::new);
    }
}
