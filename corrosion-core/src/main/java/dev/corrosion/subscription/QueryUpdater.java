package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.query.routing.QueryRouter;
import dev.corrosion.query.routing.RoutedColumns;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps queries up to date, in steps. A step routes the new commits to the queries that they can affect, and then updates some of the
 * queries that wait. If it has to read, it has one snapshot of the database, which contains all commits up to it and none after it. So
 * each result is that of a state between two transactions, however far the query has fallen behind.
 */
final class QueryUpdater {

    private static final QueuedLog log = new QueuedLog(QueryUpdater.class);

    /** Pause after commits that affected no query. The writer need not wake a thread meanwhile, and several commits share a step. */
    private static final Duration REST = Duration.ofMillis(1);

    /** Delay after a failed read. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** Time after which a step begins no further turn, so that new commits are routed. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final ChangedRows SCHEMA_CHANGE =
            new ChangedRows.Builder().all(ReadSet.SCHEMA, null).build();

    /** Called when the queries in lockstep have reached the same commit and have told their subscribers. */
    final Set<Runnable> afterStep = new CopyOnWriteArraySet<>();

    final TableUpdates updates = new TableUpdates();

    private final Engine engine;
    private final ChangeFeed feed;
    private final Consumer<ReadSet> requireObserved;
    private final Consumer<SharedQuery> dropped;
    private final TableReadCounts readers = new TableReadCounts();
    private final Queue<Consumer<Step>> arrivals = new LinkedBlockingQueue<>();
    private final UpdateWorkers workers;

    /** Subscribers that wait for a turn, for which a step must note its versions. */
    private final AtomicInteger joining = new AtomicInteger();

    /** Guarded by {@link #workers}. */
    private final UpdateQueue<SharedQuery> queue = new UpdateQueue<>();

    /** Changed by the thread that routes, under the monitor of {@link #workers}. */
    private final Map<SharedQuery, UpdateQueue<SharedQuery>.Entry> entries = new LinkedHashMap<>();

    /** On the thread that routes, like the fields below. */
    private final QueryRouter<SharedQuery> router;

    private final AbandonedQueries abandoned = new AbandonedQueries();
    private long steps;
    private long schemaVersion = -1;
    private boolean readFailed;

    private final class Step {
        private final long number = ++steps;
        private int arrived;
        private long begun = engine.now();
        private ChangeFeed.@Nullable Batch batch;
        private List<WrittenRow> rows = List.of();
        private ChangedRows changed = ChangedRows.NONE;
        private Map<ActorId, Long> versions = Map.of();
        private @Nullable Connection snapshot;
        private boolean routed;
        private boolean concerned;
        private boolean hadCommits;

        /** Longest time from a commit to the update of a query. */
        private long lag = -1;

        /** The query whose statement has failed. */
        private @Nullable SharedQuery failed;

        void decode() {
            ChangeFeed.Batch commits = Objects.requireNonNull(batch);
            rows = commits.rows(readers::read);
            changed = commits.changed(readers);
            abandoned.take(changed.tables()).forEach(QueryUpdater.this::drop);
        }
    }

    /**
     * @param executor has {@link UpdateWorkers#THREADS} threads
     * @param requireObserved throws if changes of one of the tables are not reported
     * @param dropped receives each {@link #abandon abandoned} query that ends
     */
    QueryUpdater(Engine engine, Executor executor, Consumer<ReadSet> requireObserved, Consumer<SharedQuery> dropped) {
        this.dropped = dropped;
        this.engine = engine;
        this.requireObserved = requireObserved;
        this.router = engine.queries().newRouter();
        this.feed = new ChangeFeed(engine.clock());
        this.workers = new UpdateWorkers(queue, executor, engine, this::step);
    }

    /** Returns whether a table, given in lower case, has a query or a subscriber of its updates. Any thread, like all methods that are not private. */
    boolean observes(String table) {
        return readers.read(table) || updates.wants(table);
    }

    /** See {@link QueryRouter#columns}. */
    @Nullable RoutedColumns routedColumns(String table) {
        return router.columns(table);
    }

    /** Does not block. */
    void committed(Commit commit) {
        feed.committed(commit);
        workers.wake();
    }

    /** Returns the commits that are not routed, and those that the queries furthest behind lack. */
    Backlog backlog() {
        Backlog unrouted = feed.backlog();
        synchronized (workers) {
            return unrouted.plus(queue.backlog());
        }
    }

    /** Returns the age of the oldest routed commit that the result of a query lacks. */
    Duration lag(SharedQuery query) {
        synchronized (workers) {
            var entry = entries.get(query);
            return entry == null ? Duration.ZERO : entry.backlog().age(engine.now());
        }
    }

    /** Starts to keep a query up to date. */
    void begin(SharedQuery query) {
        readers.add(query.readSet()); // before the snapshot of its first run, so that all later commits are reported
        arrive(step -> {
            UpdateQueue.Kind kind = query.evaluation().reruns() ? UpdateQueue.Kind.RERUN : UpdateQueue.Kind.INCREMENTAL;
            var entry = queue.entry(
                    query, query.analysis().pattern(), query.isLockstep() ? UpdateQueue.Kind.LOCKSTEP : kind);
            synchronized (workers) {
                entries.put(query, entry);
                queue.hold(entry);
                add(query, step, work -> {});
            }
            holdWhileJournalIsFull(entry);
            query.open(() -> release(entry), reason -> failLater(query, reason));
            register(query, step);
        });
    }

    void join(SharedQuery query, Subscriber subscriber) {
        joining.incrementAndGet();
        arrive(step -> {
            if (!add(query, step, work -> work.joining.add(subscriber))) {
                refuse(query, List.of(subscriber));
            }
        });
    }

    /** Runs a task in a turn of a query. */
    void execute(SharedQuery query, Runnable task) {
        arrive(step -> add(query, step, work -> work.tasks.add(task)));
    }

    /** Ends a query without subscribers. */
    void end(SharedQuery query) {
        arrive(step -> refuse(query, forget(query)));
    }

    /** Ends a query that nobody follows or can resume, as soon as it would have to be evaluated. */
    void abandon(SharedQuery query) {
        arrive(step -> {
            boolean current;
            synchronized (workers) {
                var entry = entries.get(query);
                current = entry != null && entry.isCurrent();
            }
            if (current && !query.readSet().everything()) {
                abandoned.add(query);
            } else {
                drop(query);
            }
        });
    }

    private void drop(SharedQuery query) {
        if (query.closeIfAbandoned()) {
            dropped.accept(query);
            refuse(query, forget(query));
        }
    }

    /** Begins no further step. */
    void close() {
        workers.suspend();
    }

    private void arrive(Consumer<Step> arrival) {
        synchronized (workers) {
            arrivals.add(arrival);
            workers.wake();
        }
    }

    /** Returns false if the query has ended. */
    private boolean add(SharedQuery query, Step step, Consumer<PendingWork> work) {
        synchronized (workers) {
            var entry = entries.get(query);
            if (entry != null) {
                queue.add(entry, step.number, step.begun, work);
                step.concerned = true;
            }
            return entry != null;
        }
    }

    private void hold(UpdateQueue<SharedQuery>.Entry entry) {
        synchronized (workers) {
            queue.hold(entry);
        }
    }

    /** While the disk cannot keep up, the next turn is postponed, and so covers more. */
    private void holdWhileJournalIsFull(UpdateQueue<SharedQuery>.Entry entry) {
        if (entry.query.identity().durable() && engine.journals().isFull(() -> release(entry))) {
            hold(entry);
        }
    }

    private void release(UpdateQueue<SharedQuery>.Entry entry) {
        synchronized (workers) {
            queue.release(entry, engine.now());
            workers.adjust();
        }
    }

    private void pause(UpdateQueue<SharedQuery>.Entry entry, boolean paused) {
        synchronized (workers) {
            queue.pause(entry, paused, engine.now());
            workers.adjust();
        }
    }

    /** Returns the subscribers that have not joined. */
    private List<Subscriber> forget(SharedQuery query) {
        List<Subscriber> waiting;
        synchronized (workers) {
            var entry = entries.remove(query);
            if (entry == null) {
                return List.of();
            }
            waiting = queue.remove(entry);
        }
        router.unregister(query);
        abandoned.remove(query);
        readers.remove(query.readSet());
        query.end();
        return waiting;
    }

    /** Passes on the failure of a query that has ended. Without a failure, its subscribers have cancelled. */
    private void refuse(SharedQuery query, List<Subscriber> subscribers) {
        joining.addAndGet(-subscribers.size());
        Throwable reason = query.failure();
        if (reason != null) {
            subscribers.forEach(subscriber -> subscriber.failed(reason));
        }
    }

    private void failLater(SharedQuery query, Throwable reason) {
        arrive(step -> fail(query, reason));
    }

    private void fail(SharedQuery query, Throwable reason) {
        log.debug("A subscription failed: {}", query.statement().sql(), reason);
        List<Subscriber> waiting = forget(query);
        query.fail(reason);
        refuse(query, waiting);
    }

    /** Routes changes to a query by the schema of a step, or ends the query if it does not fit that. */
    private void register(SharedQuery query, Step step) {
        ReadSet before = query.readSet();
        try {
            query.followSchema(Objects.requireNonNull(step.snapshot));
            ReadSet now = query.readSet();
            if (!now.equals(before)) {
                readers.add(now);
                readers.remove(before);
                requireObserved.accept(now);
                // Commits since this snapshot may have found nobody who reads these tables.
                committed(Commit.whole(now.tables(), null));
            }
            router.register(query, query.analysis().routing(), query.evaluation());
        } catch (SQLException | RuntimeException e) {
            fail(query, e);
        }
    }

    private void step() {
        Step step = new Step();
        try {
            if (routeWithoutReading(step)) {
                takeTurns(step);
            } else {
                engine.database().readReserved(() -> take(step), snapshot -> {
                    route(step, snapshot);
                    takeTurns(step);
                    return step;
                });
            }
        } catch (SQLException | RuntimeException e) {
            failed(step, e);
        } finally {
            if (!step.routed) {
                retry(step);
            }
        }
        if (step.lag >= 0) {
            engine.meter().followed(step.lag);
        }
        if (step.hadCommits && !step.concerned && arrivals.isEmpty()) {
            engine.pause().accept(REST);
        }
    }

    private void failed(Step step, Exception reason) {
        if (reason instanceof DatabaseClosedException) {
            log.debug("The database is closed; subscriptions are not updated");
        } else if (step.failed != null) {
            failLater(step.failed, reason);
        } else if (step.routed || readFailed) {
            log.debug("A read for the subscribed queries failed; what it left undone will be tried again", reason);
        } else {
            readFailed = true;
            log.warn("Failed to update the subscribed queries; it will be tried again: {}", reason.toString());
        }
    }

    /** Returns what a step has taken. Whole tables are routed without the lookup that may have failed. */
    private void retry(Step step) {
        try {
            ChangeFeed.Batch batch = step.batch;
            if (batch != null) {
                feed.putBack(List.of(Commit.whole(batch.tables(), null)));
            }
            engine.timer().accept(RETRY_DELAY, workers::resume);
            workers.suspend();
        } finally {
            workers.routed();
        }
    }

    /**
     * Routes the new commits by the rows that the writer has passed on, and returns whether that was enough. Many writes affect no
     * query, or only those that copy columns of one table, and a snapshot costs far more than this.
     */
    private boolean routeWithoutReading(Step step) {
        synchronized (workers) {
            if (!arrivals.isEmpty() || queue.waited(engine.now()) >= 0) {
                return false;
            }
        }
        ChangeFeed.Batch batch = feed.take();
        step.batch = batch;
        step.decode();
        Map<SharedQuery, List<ChangedRows>> routed =
                step.changed.knowsRows() ? router.routeWithoutReading(step.rows, step.changed) : null;
        if (routed == null) {
            step.batch = null;
            feed.putBack(batch.commits());
            return false;
        }
        distribute(step, routed);
        return true;
    }

    /** Must be called between two commits. */
    private void take(Step step) {
        step.batch = feed.take();
        step.arrived = arrivals.size();
        if (joining.get() > 0) {
            step.versions = engine.applied().get();
        }
    }

    private void route(Step step, Connection snapshot) throws SQLException {
        step.snapshot = snapshot;
        step.begun = engine.now();
        step.decode();
        long version = engine.queries().schemaVersion(snapshot);
        if (version != schemaVersion || step.changed.tables().contains(ReadSet.SCHEMA)) {
            List.copyOf(entries.keySet()).forEach(query -> register(query, step));
            step.changed = SCHEMA_CHANGE.then(step.changed);
        }
        distribute(step, router.route(snapshot, step.rows, step.changed));
        schemaVersion = version;
        for (int i = 0; i < step.arrived; i++) {
            arrivals.remove().accept(step);
        }
        readFailed = false;
    }

    private void distribute(Step step, Map<SharedQuery, List<ChangedRows>> routed) {
        ChangeFeed.Batch batch = Objects.requireNonNull(step.batch);
        // A change of the schema may come without a commit.
        Backlog commits = batch.backlog().commits() == 0 ? new Backlog(1, step.begun) : batch.backlog();
        routed.forEach((query, parts) ->
                add(query, step, work -> work.add(parts, query.evaluation().maxKeys(), commits)));
        step.concerned |= updates.tell(batch);
        step.hadCommits = batch.backlog().commits() > 0;
        feed.routed();
        step.batch = null;
    }

    private void takeTurns(Step step) throws SQLException {
        long routed = engine.now();
        long slice = Math.max(SLICE_NANOS, routed - step.begun);
        for (var turn = next(step); turn != null; turn = engine.now() - routed < slice ? next(step) : null) {
            step.concerned = true;
            try {
                workers.adjust();
                boolean current = true;
                for (var entry : turn.entries) {
                    current &= run(entry, step);
                }
                if (current && turn.isLockstep()) {
                    afterStep.forEach(Runnable::run);
                }
            } finally {
                finish(turn, step);
            }
        }
    }

    private UpdateQueue<SharedQuery>.@Nullable Turn next(Step step) {
        synchronized (workers) {
            if (!step.routed) {
                step.routed = true;
                workers.routed();
            }
            return queue.next(
                    step.number,
                    step.snapshot == null ? query -> query.evaluation().copies() : null,
                    engine.now());
        }
    }

    private void finish(UpdateQueue<SharedQuery>.Turn turn, Step step) {
        synchronized (workers) {
            for (var entry : turn.entries) {
                List<Subscriber> left = entry.work().joining;
                if (!left.isEmpty() && !entries.containsKey(entry.query)) {
                    arrive(later -> refuse(entry.query, left));
                }
            }
            queue.finish(turn, step.number, engine.now());
        }
    }

    /**
     * Does the work of a query, and returns whether its result is that of the step.
     *
     * @throws SQLException for the database to explain, since it may have interrupted the statement
     */
    private boolean run(UpdateQueue<SharedQuery>.Entry entry, Step step) throws SQLException {
        SharedQuery query = entry.query;
        boolean completed = false;
        try {
            boolean current = update(entry, step);
            // After its first run, a query in lockstep must catch up with the others before it is shown.
            if (current && (entry.isStarted() || !query.isLockstep())) {
                PendingWork work = entry.work();
                work.joining.forEach(subscriber -> query.join(subscriber, step.versions));
                joining.addAndGet(-work.joining.size());
                work.joining.clear();
                work.tasks.forEach(Runnable::run);
                work.tasks.clear();
            }
            holdWhileJournalIsFull(entry);
            completed = true;
            return current;
        } catch (SQLException e) {
            step.failed = query;
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            failLater(query, e);
            return false;
        } finally {
            if (!completed) {
                hold(entry);
            }
        }
    }

    private boolean update(UpdateQueue<SharedQuery>.Entry entry, Step step) throws SQLException {
        SharedQuery query = entry.query;
        PendingWork work = entry.work();
        Connection snapshot = step.snapshot;
        if (!entry.isStarted()) {
            query.start(Objects.requireNonNull(snapshot), engine.clock());
        } else if (work.hasChanges()) {
            long begun = engine.now();
            if (snapshot != null) {
                query.update(snapshot, work.changes(query.evaluation().maxTraced()), engine.clock());
            } else if (!query.copy(step.rows, engine.clock())) {
                return false;
            }
            long ended = engine.now();
            step.lag = Math.max(step.lag, ended - work.backlog().since());
            if (query.evaluation().reruns() && ended - begun >= REST.toNanos()) {
                // The pause is as long as the run, so that the query uses at most half of a thread.
                pause(entry, true);
                engine.timer().accept(Duration.ofNanos(ended - begun), () -> pause(entry, false));
            }
        }
        work.clearChanges();
        return true;
    }
}
