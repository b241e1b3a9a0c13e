package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.query.ChangedRows;
import dev.corrosion.query.Evaluation;
import dev.corrosion.query.QueryRouter;
import dev.corrosion.query.RoutedChanges;
import dev.corrosion.query.WrittenRow;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps queries up to date: updates those that can follow the changed rows of commits, and triggers a new execution of
 * the others ({@link RepeatedExecution}). Runs in steps. A step that has to read has one snapshot of the database, which
 * contains all commits up to it and none after it.
 */
final class QueryUpdater {

    private static final Logger log = LoggerFactory.getLogger(QueryUpdater.class);

    /** Changed rows remembered for a query during its first run; beyond, any row may have changed. */
    private static final int MAX_REMEMBERED = 10_000;

    /** Pause after a step that affected no query. */
    private static final Duration REST = Duration.ofMillis(1);

    /** Delay after a failed read. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Engine engine;
    private final QueryRouter router;
    private final ChangeFeed feed;
    private final Supplier<Map<ActorId, Long>> applied;
    private final Consumer<ReadSet> requireObserved;
    private final SerialExecutor lane;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** Called when the maintained queries have reached the same commit and have told their subscribers. */
    final Set<Runnable> afterStep = new CopyOnWriteArraySet<>();

    /** Work for the next step. Guarded by itself. */
    private final List<Arrival> arrivals = new ArrayList<>();

    /** Queries updated here, by their evaluation. On the quick thread, like the next two fields. */
    private final Map<Evaluation, SharedQuery> followed = new LinkedHashMap<>();

    private final Map<SharedQuery, RepeatedExecution> rerun = new LinkedHashMap<>();

    /** Queries during their first run. */
    private final Map<SharedQuery, Starting> starting = new LinkedHashMap<>();

    private final TableReadCounts readers = new TableReadCounts();
    private final TableUpdates updates;

    /** Work that needs the snapshot of a step. */
    private interface Arrival {
        void handle(Step step) throws SQLException;
    }

    /** Changes that occurred during the first run of a query. */
    private static final class Starting {
        private ChangedRows changed = ChangedRows.NONE;
        private final List<Subscriber> subscribers = new ArrayList<>(1);

        void remember(ChangedRows changes) {
            ChangedRows all = changed.then(changes);
            changed = all.size() > MAX_REMEMBERED ? all.whole() : all;
        }
    }

    private static final class Step {
        private ChangeFeed.@Nullable Batch batch;
        private final Queue<Arrival> arrived = new ArrayDeque<>();
        private Map<ActorId, Long> versions = Map.of();
        private boolean concerned;
        private @Nullable Connection snapshot;

        Connection snapshot() {
            return Objects.requireNonNull(snapshot);
        }
    }

    /**
     * @param applied returns for each actor the version up to which everything is applied
     * @param requireObserved throws if changes of one of the tables are not reported
     */
    QueryUpdater(
            Engine engine,
            ChangeFeed feed,
            TableUpdates updates,
            Supplier<Map<ActorId, Long>> applied,
            Consumer<ReadSet> requireObserved) {
        this.requireObserved = requireObserved;
        this.engine = engine;
        this.router = new QueryRouter(engine.queries());
        this.feed = feed;
        this.updates = updates;
        this.applied = applied;
        this.lane = new SerialExecutor(engine.quick());
    }

    /**
     * Returns whether a query reads this table. Any thread.
     *
     * @param table name in lower case
     */
    boolean reads(String table) {
        return readers.read(table);
    }

    /** Called after a commit. Any thread; does not block. */
    void changed() {
        if (scheduled.compareAndSet(false, true)) {
            lane.execute(this::run);
        }
    }

    private void arrive(Arrival arrival) {
        synchronized (arrivals) {
            arrivals.add(arrival);
        }
        changed();
    }

    /** Starts to keep a query up to date. Any thread. */
    void begin(SharedQuery query) {
        arrive(step -> {
            starting.put(query, new Starting());
            readers.add(query.readSet());
            query.open(() -> engine.runSlow(() -> start(query)), reason -> failed(query, reason));
            followSchema(query, step);
        });
    }

    /** Adds a subscriber. Any thread. */
    void join(SharedQuery query, Subscriber subscriber) {
        arrive(step -> {
            Starting begun = starting.get(query);
            RepeatedExecution slow = rerun.get(query);
            if (begun != null) {
                begun.subscribers.add(subscriber);
            } else if (slow != null) {
                slow.join(subscriber, step.versions);
            } else {
                query.join(subscriber, step.versions);
            }
        });
    }

    /** Delivers the result that a live subscriber missed while it was busy. Any thread. */
    void refresh(SharedQuery query, LiveSubscriber subscriber) {
        lane.execute(() -> {
            RepeatedExecution slow = rerun.get(query);
            if (slow != null) {
                slow.refresh(subscriber);
            } else if (!starting.containsKey(query)) {
                subscriber.wanted();
            }
        });
    }

    /** Drops old changes of all queries. Any thread. */
    void forgetOld() {
        lane.execute(() -> {
            long now = engine.clock().getAsLong();
            followed.values().forEach(query -> query.forgetOld(now));
            rerun.values().forEach(RepeatedExecution::forgetOld);
        });
    }

    /** Ends a query without subscribers. Any thread. */
    void end(SharedQuery query) {
        lane.execute(() -> forget(query));
    }

    private void forget(SharedQuery query) {
        boolean known = starting.remove(query) != null;
        if (followed.remove(query.evaluation()) != null) {
            router.unregister(query.evaluation());
            known = true;
        }
        RepeatedExecution slow = rerun.remove(query);
        if (slow != null) {
            slow.stop();
            known = true;
        }
        if (known) {
            readers.remove(query.readSet());
            query.end();
        }
    }

    /** Passes a query the changes of the tables that it reads now, or ends it if it does not fit the schema. */
    private void followSchema(SharedQuery query, Step step) {
        ReadSet before = query.readSet();
        try {
            query.followSchema(engine.queries(), step.snapshot());
            ReadSet now = query.readSet();
            if (!now.equals(before)) {
                readers.add(now);
                readers.remove(before);
                requireObserved.accept(now);
                // Commits since this snapshot may have found nobody who reads these tables.
                feed.committed(Commit.whole(now.tables(), null));
            }
        } catch (SQLException | RuntimeException e) {
            fail(query, e);
        }
    }

    /** Runs the query for the first time. On a slow thread. */
    private void start(SharedQuery query) {
        try {
            query.start(engine.database(), engine.clock());
            arrive(step -> started(query, step));
        } catch (RuntimeException e) {
            failed(query, e);
        }
    }

    /** Ends a query that failed. Any thread. */
    private void failed(SharedQuery query, Throwable reason) {
        arrive(step -> fail(query, reason));
    }

    private void started(SharedQuery query, Step step) throws SQLException {
        Starting begun = starting.remove(query);
        if (begun == null) {
            return; // the query has ended meanwhile
        }
        if (query.evaluation().tier() == RepeatedExecution.TIER) {
            RepeatedExecution slow = new RepeatedExecution(query, engine, reason -> failed(query, reason));
            rerun.put(query, slow);
            if (!begun.changed.isEmpty()) {
                slow.touched(begun.changed);
            }
            begun.subscribers.forEach(subscriber -> slow.join(subscriber, step.versions));
            return;
        }
        followed.put(query.evaluation(), query);
        if (update(query, step.snapshot(), begun.changed)) {
            router.register(query.evaluation());
        }
        begun.subscribers.forEach(subscriber -> query.join(subscriber, step.versions));
    }

    private boolean update(SharedQuery query, Connection snapshot, ChangedRows changed) {
        try {
            if (!changed.isEmpty()) {
                query.update(snapshot, changed, engine.clock());
            }
            return true;
        } catch (SQLException | RuntimeException e) {
            fail(query, e);
            return false;
        }
    }

    private void fail(SharedQuery query, Throwable reason) {
        log.debug("A subscription failed: {}", query.statement().sql(), reason);
        Starting begun = starting.get(query);
        RepeatedExecution slow = rerun.get(query);
        forget(query);
        query.fail(reason);
        if (slow != null) {
            slow.failed();
        }
        if (begun != null) {
            begun.subscribers.forEach(subscriber -> subscriber.failed(reason));
        }
    }

    /**
     * Runs one step. While there are many writes without subscribers, the task pauses briefly before it ends: the
     * writer then need not wake it for the next commit, and several commits share a step. While the disk cannot keep up
     * with durable queries, steps are postponed, so the next one covers more.
     */
    private void run() {
        if (engine.journals().isFull(() -> lane.execute(this::run))) {
            return;
        }
        Step step = new Step();
        if ((followWithoutReading(step) || read(step)) && step.concerned) {
            afterStep.forEach(Runnable::run);
        }
        if (!step.concerned) {
            engine.pause().accept(REST);
        }
        scheduled.set(false);
        if (isBehind()) {
            changed();
        }
    }

    /**
     * Follows the new commits with the rows that the writer has handed over, and returns whether that was enough. Most
     * writes affect no query, or only those that copy columns of one table, and a snapshot costs far more than this.
     */
    private boolean followWithoutReading(Step step) {
        synchronized (arrivals) {
            if (!arrivals.isEmpty() || !starting.isEmpty()) {
                return false;
            }
        }
        ChangeFeed.Batch batch = feed.take();
        List<WrittenRow> rows = batch.rows();
        ChangedRows changed = rows == null ? ChangedRows.NONE : batch.changed(readers);
        List<Evaluation> copying = rows == null ? null : router.copying(rows, changed);
        if (rows == null || copying == null || !copy(copying, rows)) {
            feed.putBack(batch); // a query that has these rows already finds no difference
            return false;
        }
        step.concerned = !copying.isEmpty();
        tellOthers(step, batch, changed);
        return true;
    }

    private boolean copy(List<Evaluation> evaluations, List<WrittenRow> rows) {
        for (Evaluation evaluation : evaluations) {
            SharedQuery query = followed.get(evaluation);
            if (query == null) {
                continue;
            }
            try {
                if (!query.copy(rows, engine.clock())) {
                    return false;
                }
            } catch (RuntimeException e) {
                fail(query, e);
            }
        }
        return true;
    }

    private boolean isBehind() {
        synchronized (arrivals) {
            return !arrivals.isEmpty() || !feed.isEmpty();
        }
    }

    /** Returns whether all queries have followed. */
    private boolean read(Step step) {
        try {
            engine.database().readBetweenCommits(() -> take(step), snapshot -> {
                step.snapshot = snapshot;
                follow(step);
                return step;
            });
            return true;
        } catch (DatabaseClosedException e) {
            log.debug("The database is closed; subscriptions are no longer updated");
        } catch (RuntimeException e) {
            log.warn("Failed to update the subscribed queries; it will be tried again: {}", e.toString());
            putBack(step);
            engine.timer().accept(PAUSE, this::changed);
        }
        return false;
    }

    /** Must be called between two commits. */
    private void take(Step step) {
        step.batch = feed.take();
        synchronized (arrivals) {
            step.arrived.addAll(arrivals);
            step.concerned = !arrivals.isEmpty();
            arrivals.clear();
        }
        if (!step.arrived.isEmpty()) {
            step.versions = applied.get();
        }
    }

    /** Returns what was taken after a failure. Some results may already contain it: any row may have changed. */
    private void putBack(Step step) {
        ChangeFeed.Batch batch = step.batch;
        if (batch != null) {
            feed.committed(Commit.whole(batch.tables(), null));
        }
        synchronized (arrivals) {
            arrivals.addAll(0, step.arrived);
        }
    }

    private void follow(Step step) throws SQLException {
        ChangeFeed.Batch batch = Objects.requireNonNull(step.batch);
        ChangedRows changed = batch.changed(readers);
        if (changed.tables().contains(ReadSet.SCHEMA)) {
            Stream.of(followed.values(), rerun.keySet(), starting.keySet())
                    .flatMap(Collection::stream)
                    .toList()
                    .forEach(query -> followSchema(query, step));
        }
        if (!changed.isEmpty()) {
            for (RoutedChanges routed : router.route(step.snapshot(), changed)) {
                SharedQuery query = followed.get(routed.evaluation());
                step.concerned = true;
                if (query != null) {
                    update(query, step.snapshot(), routed.changed());
                }
            }
            starting.forEach((query, begun) -> {
                if (changed.touches(query.readSet())) {
                    begun.remember(changed);
                }
            });
        }
        tellOthers(step, batch, changed);
        for (Arrival next = step.arrived.poll(); next != null; next = step.arrived.poll()) {
            next.handle(step);
        }
    }

    /** Passes changes to those that need no snapshot of this step. */
    private void tellOthers(Step step, ChangeFeed.Batch batch, ChangedRows changed) {
        step.concerned |= updates.tell(batch);
        rerun.forEach((query, slow) -> {
            if (changed.touches(query.readSet())) {
                step.concerned = true;
                slow.touched(changed);
            }
        });
        if (!changed.isEmpty() && step.concerned) {
            engine.meter().followed(engine.clock().getAsLong() - batch.since());
        }
    }
}
