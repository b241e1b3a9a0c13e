package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.NodeStatus;
import dev.corrosion.OverloadedException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionLagException;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.TableUpdate;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.internal.DeliveryScheduler;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.LastResultListener;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.QueryReport;
import dev.corrosion.internal.QuietWorker;
import dev.corrosion.internal.Resumption;
import dev.corrosion.internal.StepListener;
import dev.corrosion.internal.Threads;
import dev.corrosion.memory.Heap;
import dev.corrosion.query.Evaluation;
import dev.corrosion.query.QueryEngine;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.sql.ModuleQuery;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.Database;
import dev.corrosion.store.sqlite.Statements;
import dev.corrosion.subscription.journal.Journal;
import dev.corrosion.subscription.journal.JournalHolder;
import dev.corrosion.subscription.journal.JournalQueue;
import dev.corrosion.subscription.journal.JournalSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * All subscriptions of a node. Equal queries share one evaluation. Queries of discovery and configuration have their own
 * {@link QueryUpdater}, so that they never wait for those of the application. Events are delivered on a scheduler whose threads subscribers
 * may block.
 */
public final class Subscriptions implements AutoCloseable {

    private static final NodeLog log = new NodeLog(Subscriptions.class);

    /** Threads of each executor. Usually only one is in use. */
    public static final int THREADS = UpdateWorkers.THREADS;

    /** Queries without subscribers that are kept up to date for a while. */
    static final int MAX_IDLE = 1000;

    /** Table updates that may wait for one subscriber. */
    static final int MAX_UPDATES = 10_000;

    private static final int MAX_UPDATE_KEY_BYTES = 2 * TouchedRow.MAX_KEY_BYTES;

    private static final Duration CLEANING = Duration.ofSeconds(10);

    private static final int PREFETCH = 64;

    /** Size from which a result without subscribers is given up when the heap is full. */
    private static final int LARGE_BYTES = 256 << 10;

    /** Room that a new subscriber needs for its buffers. */
    private static final int SUBSCRIBER_BYTES = 256 << 10;

    private final Engine engine;
    private final QueryUpdater libraries;
    private final QueryUpdater application;
    private final List<QueryUpdater> updaters;
    private final Predicate<String> observed;
    private final Supplier<UUID> ids;
    private final List<ExecutorService> executors;
    private final Scheduler subscribers;
    private final SubscriptionLimits limits;
    private final KeptChanges kept;
    private final JournalHolder journals;
    private final Map<QueryIdentity, SharedQuery> queries = new ConcurrentHashMap<>();
    private final Map<UUID, SharedQuery> byId = new ConcurrentHashMap<>();
    private final Set<Subscriber> all = Collections.synchronizedSet(new LinkedHashSet<>());
    /** Completes the streams of table updates. */
    private final Sinks.Empty<Void> closing = Sinks.empty();

    private final List<CommitWatcher> watchers = new CopyOnWriteArrayList<>();

    private volatile boolean closed;

    /** Whether all threads have ended after the close, so that no result changes any more. */
    private volatile boolean finished;

    private volatile long refusals;
    private volatile Set<String> libraryTables = Set.of();

    /**
     * Services of the node.
     *
     * @param database database that is queried
     * @param observed whether {@link #committed} covers this table, by its name in lower case
     * @param applied returns for each actor the version up to which everything is applied
     * @param libraries {@link #THREADS} threads for the queries of Corrosion's modules; closed with this, like the next one
     * @param application as many for all other queries
     * @param subscribers scheduler on which subscribers are called
     * @param clock monotonic nanoseconds
     * @param timer runs a task after a delay
     * @param pause pauses a thread of these executors
     * @param ids creates unique ids
     * @param journal journal of durable queries
     * @param limits limits of memory and disk
     * @param meter receives the durations
     */
    public record Setting(
            Database database,
            Predicate<String> observed,
            Supplier<Map<ActorId, Long>> applied,
            ExecutorService libraries,
            ExecutorService application,
            Scheduler subscribers,
            LongSupplier clock,
            BiConsumer<Duration, Runnable> timer,
            Consumer<Duration> pause,
            Supplier<UUID> ids,
            JournalSettings journal,
            SubscriptionLimits limits,
            SubscriptionMeter meter) {}

    /** Creates an instance without subscriptions. */
    public Subscriptions(Setting setting) {
        this.limits = setting.limits();
        this.kept = new KeptChanges(limits, queries::size);
        this.journals = new JournalHolder(setting.journal(), limits);
        this.engine = new Engine(
                setting.database(),
                new QueryEngine(limits.rows(), setting.clock()),
                journals,
                setting.applied(),
                setting.clock(),
                setting.timer(),
                setting.pause(),
                setting.meter());
        this.libraries = new QueryUpdater(engine, setting.libraries(), this::requireObserved, this::remove);
        this.application = new QueryUpdater(engine, setting.application(), this::requireObserved, this::remove);
        this.updaters = List.of(libraries, application);
        this.observed = setting.observed();
        this.ids = setting.ids();
        this.executors = List.of(setting.libraries(), setting.application());
        this.subscribers = setting.subscribers();
        clean();
    }

    /**
     * See {@link dev.corrosion.Corrosion#subscribe}. A subscriber that never blocks may have a {@link DeliveryScheduler} in its
     * context, and for a {@link ModuleQuery} a {@link StepListener}.
     */
    public Flux<SubscriptionEvent> subscribe(Statement statement, SubscriptionOptions options) {
        Flux<SubscriptionEvent> events = open(statement, options, (query, sink) -> {
            Optional<LastResultListener> receiver = sink.contextView().getOrEmpty(LastResultListener.class);
            EventSubscriber subscriber = new EventSubscriber(
                    sink,
                    options,
                    receiver.isEmpty()
                            ? null
                            : () -> {
                                if (finished) {
                                    query.passResultTo(receiver.get());
                                }
                            });
            sink.onRequest(n -> subscriber.wake());
            return subscriber;
        });
        return Flux.deferContextual(context -> {
            Optional<StepListener> afterStep = context.getOrEmpty(StepListener.class);
            afterStep.ifPresent(libraries.afterStep::add);
            return deliver(events).doFinally(signal -> afterStep.ifPresent(libraries.afterStep::remove));
        });
    }

    private <E> Flux<E> deliver(Flux<E> events) {
        return Flux.deferContextual(context -> events.publishOn(
                context.<DeliveryScheduler>getOrEmpty(DeliveryScheduler.class)
                        .map(own -> QuietWorker.from(own.scheduler()))
                        .orElse(subscribers),
                PREFETCH));
    }

    /** See {@link dev.corrosion.Corrosion#live}. */
    public Flux<List<Row>> live(Statement statement) {
        return this.<List<Row>>open(statement, SubscriptionOptions.DEFAULT, (query, sink) -> {
                    LiveSubscriber subscriber = new LiveSubscriber(sink);
                    sink.onRequest(n -> {
                        if (subscriber.isStale()) {
                            query.updater().execute(query, subscriber::wanted);
                        }
                    });
                    return subscriber;
                })
                .publishOn(subscribers, 1);
    }

    /** See {@link dev.corrosion.Corrosion#subscription}. */
    public Optional<Statement> find(UUID id) {
        SharedQuery query = byId.get(id);
        if (query != null) {
            return Optional.of(query.statement());
        }
        Journal journal = journals.known();
        return journal == null ? Optional.empty() : journal.find(id);
    }

    /** See {@link dev.corrosion.Corrosion#updates}. */
    public Flux<TableUpdate> updates(String table) {
        String name = SqlNames.lower(table);
        if (!observed.test(name)) {
            return Flux.error(new CorrosionException("there is no replicated table " + table));
        }
        return Flux.defer(() -> updates(table, name, new AtomicLong()));
    }

    /** @param keyBytes size of the keys that wait for the subscriber */
    private Flux<TableUpdate> updates(String table, String name, AtomicLong keyBytes) {
        return Flux.<TableUpdate>create(
                        sink -> {
                            Consumer<TableUpdate> listener = update -> {
                                if (keyBytes.addAndGet(TouchedRow.bytesOf(update.key())) > MAX_UPDATE_KEY_BYTES) {
                                    sink.error(new SubscriptionLagException("updates of " + table + " with more than "
                                            + (MAX_UPDATE_KEY_BYTES >> 20) + " MiB of keys wait for a subscriber: take"
                                            + " them faster, or subscribe again"));
                                } else if (update.type() != TableUpdate.Type.ANY || observed.test(name)) {
                                    sink.next(update);
                                } else {
                                    sink.error(
                                            new CorrosionException("the replicated table " + table + " was dropped"));
                                }
                            };
                            TableUpdates updates = (libraryTables.contains(name) ? libraries : application).updates;
                            updates.add(name, listener);
                            sink.onDispose(() -> updates.remove(name, listener));
                        },
                        FluxSink.OverflowStrategy.IGNORE)
                .takeUntilOther(closing.asMono())
                .onBackpressureBuffer(MAX_UPDATES)
                .doOnNext(update -> keyBytes.addAndGet(-TouchedRow.bytesOf(update.key())))
                .onErrorMap(
                        Exceptions::isOverflow,
                        e -> new SubscriptionLagException("more than " + MAX_UPDATES + " updates of " + table
                                + " wait for a subscriber: take them faster, or subscribe again"))
                .transform(this::deliver);
    }

    /** See {@link dev.corrosion.Corrosion#explain}. */
    public SubscriptionPlan explain(Statement statement) {
        return engine.database().read(connection -> engine.queries().explain(connection, statement));
    }

    /** Returns whether changes of this table have to be delivered to subscribers. Any thread. */
    public boolean observes(String table) {
        String name = SqlNames.lower(table);
        return libraries.observes(name)
                || application.observes(name)
                || (!watchers.isEmpty() && watchers.stream().anyMatch(watcher -> watcher.observes(name)));
    }

    /** Adds a watcher, and returns what removes it. Any thread. */
    public Runnable watch(CommitWatcher watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    /** Names the tables of discovery and configuration, in lower case. Any thread. */
    public void libraryTables(Set<String> tables) {
        libraryTables = Set.copyOf(tables);
    }

    /** Adds the former values of its rows to a commit. On the writer thread, before the COMMIT. */
    public void committing(Commit commit) {
        try {
            updaters.forEach(updater -> commit.readFormerValues(engine.database(), updater::routedColumns));
        } catch (RuntimeException e) {
            log.debug("Failed to read the former values of rows, so all queries of their tables are updated", e);
        }
    }

    /** Records a commit. On the writer thread, as part of the commit; does not block. */
    public void committed(Commit commit) {
        watchers.forEach(watcher -> watcher.committed(commit.rows, commit.whole.keySet()));
        // A query that is not counted yet has its first run later, and so sees this commit.
        List<String> tables = commit.tables();
        for (QueryUpdater updater : updaters) {
            for (String table : tables) {
                if (updater.observes(SqlNames.lower(table))) {
                    updater.committed(commit);
                    break;
                }
            }
        }
    }

    /** Records a change of these tables without a version. Any thread. */
    public void changed(Set<String> tables) {
        committed(Commit.whole(tables, null));
    }

    /**
     * Records a change of the schema, with which any row of these tables may have changed. Every query is checked, since a
     * view may now read other tables. On the writer thread, after the commit.
     */
    public void schemaChanged(Set<String> tables) {
        watchers.forEach(watcher -> watcher.committed(List.of(), tables));
        for (QueryUpdater updater : updaters) {
            if (!queries.isEmpty() || !updater.updates.tables().isEmpty()) {
                Set<String> changed = new TreeSet<>(tables);
                changed.add(ReadSet.SCHEMA);
                updater.updates.tables().stream().filter(observed.negate()).forEach(changed::add);
                updater.committed(Commit.whole(changed, null));
            }
        }
    }

    /** Returns the routing, cost and lag of the queries, by their texts. */
    public List<QueryReport> reports() {
        return QueryReports.of(queries.values());
    }

    public List<NodeStatus.Subscription> status() {
        return queries.values().stream()
                .map(SharedQuery::status)
                .sorted(Comparator.comparing(NodeStatus.Subscription::sql))
                .toList();
    }

    /** Returns the resources in use. Does not block. */
    public SubscriptionLoad load() {
        Journal journal = journals.known();
        Backlog backlog = libraries.backlog().max(application.backlog());
        return new SubscriptionLoad(
                queries.size(),
                all.size(),
                (int) Math.min(ChangeFeed.MAX_WAITING, backlog.commits()),
                ChangeFeed.MAX_WAITING,
                backlog.age(engine.now()),
                journal == null || engine.database().isSilent(DiskWait.REPORT) ? 0 : journal.fileBytes(),
                journal == null ? 0 : journal.waitingBytes(),
                JournalQueue.FULL_BYTES);
    }

    /** Completes all subscriptions. */
    @Override
    public void close() {
        closed = true;
        closing.tryEmitEmpty();
        List.copyOf(all).stream().filter(subscriber -> !subscriber.goesOn()).forEach(Subscriber::completed);
        updaters.forEach(QueryUpdater::close);
        executors.forEach(ExecutorService::shutdown);
        executors.forEach(executor -> Threads.awaitOrInterrupt(executor, 5));
        journals.close();
        finished = executors.stream().allMatch(ExecutorService::isTerminated);
        List.copyOf(all).stream().filter(Subscriber::goesOn).forEach(Subscriber::completed);
    }

    private interface Making<E> {
        Subscriber make(SharedQuery query, FluxSink<E> sink);
    }

    private <E> Flux<E> open(Statement statement, SubscriptionOptions options, Making<E> making) {
        return Flux.defer(() -> {
            if (closed) {
                throw new CorrosionException("the node is closed");
            }
            if (all.size() >= limits.subscribers()) {
                throw new OverloadedException("there are already " + limits.subscribers() + " subscribers");
            }
            makeRoom();
            Heap.require(SUBSCRIBER_BYTES);
            SharedQuery query = enter(Statements.requireQuery(statement), options);
            return Flux.<E>create(sink -> register(query, sink, making), FluxSink.OverflowStrategy.ERROR);
        });
    }

    /** Returns the query with a registered subscriber, and creates it if necessary. */
    private SharedQuery enter(Statement statement, SubscriptionOptions options) {
        Evaluation evaluation = evaluation(statement);
        SubscriptionOptions.Position from = options.from();
        if (from == null) {
            return enter(QueryIdentity.of(evaluation, options.isDurable()), statement, evaluation, true, null);
        }
        SharedQuery known = queries.get(QueryIdentity.of(evaluation, false));
        if (known != null && known.id().equals(from.subscription()) && known.enter(false)) {
            return known;
        }
        if (journals.known() == null) {
            throw new SubscriptionLostException("subscription " + from.subscription()
                    + " of this query is unknown, and was not durable: " + EventSubscriber.ANEW);
        }
        QueryIdentity identity = QueryIdentity.of(evaluation, true);
        return enter(identity, statement, evaluation, false, former(from.subscription(), identity, evaluation));
    }

    /** Returns the identity that an earlier release gave this query, if it is another and has no subscribers. */
    private @Nullable QueryIdentity former(UUID id, QueryIdentity identity, Evaluation evaluation) {
        Journal journal = journals.known();
        Statement stored = journal == null || queries.containsKey(identity)
                ? null
                : journal.find(id).orElse(null);
        Evaluation earlier;
        try {
            earlier = stored == null ? null : evaluation(stored);
        } catch (CorrosionException e) {
            return null; // it no longer fits the schema, and so is another query
        }
        if (earlier == null || !EarlierBinding.isSame(earlier, evaluation)) {
            return null;
        }
        QueryIdentity former = QueryIdentity.of(earlier, true);
        SharedQuery running = queries.get(former);
        if (running != null && !former.equals(identity)) {
            end(running, engine.now()); // a client of that release has left it
        }
        return former.equals(identity) || queries.containsKey(former) ? null : former;
    }

    private SharedQuery enter(
            QueryIdentity identity,
            Statement statement,
            Evaluation evaluation,
            boolean fromStart,
            @Nullable QueryIdentity former) {
        while (true) {
            SharedQuery known = queries.get(identity);
            if (known != null && known.enter(fromStart)) {
                return known;
            }
            SharedQuery made = make(identity, statement, evaluation, former);
            made.enter(fromStart);
            // Another subscriber must not join before the query has begun. This monitor holds it in SharedQuery.enter.
            synchronized (made) {
                if (known == null
                        ? queries.putIfAbsent(identity, made) == null
                        : queries.replace(identity, known, made)) {
                    if (known != null) {
                        byId.remove(known.firstId());
                    }
                    byId.put(made.firstId(), made);
                    made.updater().begin(made);
                    return made;
                }
            }
        }
    }

    private Evaluation evaluation(Statement statement) {
        Evaluation evaluation =
                engine.database().read(connection -> engine.queries().evaluation(connection, statement));
        requireObserved(evaluation.analysis().readSet());
        return evaluation;
    }

    private void requireObserved(ReadSet read) {
        for (String table : read.tables()) {
            if (!observed.test(table)) {
                throw new CorrosionException(
                        "the query reads " + table
                                + ", which is not a replicated table, so its changes cannot be observed: declare it in the schema");
            }
        }
    }

    private SharedQuery make(
            QueryIdentity identity, Statement statement, Evaluation evaluation, @Nullable QueryIdentity former) {
        ResultDelivery delivery = identity.durable()
                ? new DurableDelivery(
                        journals.current(),
                        identity,
                        former,
                        Statement.of(statement.sql(), evaluation.parameters().toArray()),
                        evaluation.analysis().columns())
                : ResultDelivery.IMMEDIATE;
        return new SharedQuery(
                ids.get(),
                identity,
                statement,
                evaluation,
                delivery,
                kept,
                engine.meter(),
                updater(statement, evaluation),
                engine.clock().getAsLong());
    }

    /** An agent gets only the text of a client's query, and so knows the catalogue and the configuration by their tables. */
    private QueryUpdater updater(Statement statement, Evaluation evaluation) {
        return ModuleQuery.is(statement.sql())
                        || (!evaluation.reruns()
                                && libraryTables.containsAll(
                                        evaluation.analysis().readSet().tables()))
                ? libraries
                : application;
    }

    private <E> void register(SharedQuery query, FluxSink<E> sink, Making<E> making) {
        Subscriber subscriber = making.make(query, sink);
        boolean mayResume = !subscriber.isLive() && !sink.contextView().hasKey(Resumption.class);
        all.add(subscriber);
        sink.onDispose(() -> {
            all.remove(subscriber);
            if (query.leave(subscriber, mayResume, engine.now())) {
                query.updater().abandon(query);
            }
            makeRoom();
        });
        query.updater().join(query, subscriber);
        if (closed) {
            subscriber.completed();
        }
    }

    /** Ends large queries without subscribers, if a request has been refused for lack of memory since the last call. */
    private void makeRoom() {
        long now = Heap.refusals();
        if (now != refusals && !closed) {
            refusals = now;
            queries.values().stream()
                    .filter(query -> query.evaluation().bytes() >= LARGE_BYTES)
                    .forEach(query -> end(query, engine.clock().getAsLong()));
        }
    }

    private void clean() {
        engine.timer().accept(CLEANING, () -> {
            if (!closed) {
                long now = engine.clock().getAsLong();
                makeRoom();
                queries.values().forEach(query -> query.forgetOld(now));
                journals.forgetOld();
                List<SharedQuery> idle = queries.values().stream()
                        .filter(SharedQuery::isIdle)
                        .sorted(Comparator.comparingLong(SharedQuery::idleSince))
                        .toList();
                for (int i = 0; i < idle.size(); i++) {
                    boolean tooMany = idle.size() - i > MAX_IDLE;
                    end(idle.get(i), tooMany ? now : now - limits.linger().toNanos());
                }
                clean();
            }
        });
    }

    private void end(SharedQuery query, long idleSince) {
        if (query.closeIfIdleSince(idleSince)) {
            remove(query);
            query.updater().end(query);
        }
    }

    private void remove(SharedQuery query) {
        queries.remove(query.identity(), query);
        byId.remove(query.firstId());
    }
}
