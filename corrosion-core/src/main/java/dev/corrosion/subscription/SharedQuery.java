package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.internal.LastResultListener;
import dev.corrosion.query.Evaluation;
import dev.corrosion.query.QueryAnalysis;
import dev.corrosion.query.ResultChange;
import dev.corrosion.query.ResultRow;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.ModuleQuery;
import dev.corrosion.subscription.Subscriber.State;
import dev.corrosion.subscription.journal.JournalTables.Stored;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A query with its parameters, its result and its subscribers. It is evaluated once for all of them. Result and log
 * change only in a turn of the query; subscribers join and leave on any thread.
 */
final class SharedQuery {

    private final UUID firstId;
    private final QueryIdentity identity;
    private final Statement statement;
    private final Evaluation evaluation;

    private final ResultDelivery delivery;
    private final KeptChanges kept;
    private final SubscriptionMeter meter;
    private final QueryUpdater updater;
    private final boolean lockstep;

    /** For a durable query, replaced by the stored state when it is {@link #start started}. */
    private volatile State state;

    /** Analysis by which changes are passed to this query. That of the evaluation follows when it runs. */
    private volatile QueryAnalysis routedBy;

    private @Nullable Stored stored;
    private @Nullable List<Row> liveResult;
    private long lastChangeId;
    private @Nullable List<RowSnapshot> lastResult;

    /** For the status. Written in a turn of the query. */
    private volatile Cost cost = new Cost(0, 0, 0);

    private record Cost(int rows, long runs, long nanos) {

        Cost ran(int rows, long took) {
            return new Cost(rows, runs + 1, nanos + took);
        }
    }

    /** Time since which there are no subscribers. Guarded by this, like all fields below. */
    private long idleSince;

    private final Set<Subscriber> subscribers = new LinkedHashSet<>(2);
    private boolean closed;
    private @Nullable Throwable failure;
    private boolean wantedFromStart;
    private boolean resumable;
    private int members;

    /**
     * Creates a query that has not been started.
     *
     * @param id used if no stored id exists
     * @param delivery delivers results to the subscribers
     * @param meter receives the durations
     */
    SharedQuery(
            UUID id,
            QueryIdentity identity,
            Statement statement,
            Evaluation evaluation,
            ResultDelivery delivery,
            KeptChanges kept,
            SubscriptionMeter meter,
            QueryUpdater updater,
            long now) {
        this.firstId = id;
        this.identity = identity;
        this.statement = statement;
        this.evaluation = evaluation;
        this.routedBy = evaluation.analysis();
        this.delivery = delivery;
        this.kept = kept;
        this.meter = meter;
        this.updater = updater;
        this.lockstep = !identity.durable() && ModuleQuery.is(statement.sql());
        this.state = stateOf(id, new ChangeLog(kept, 0));
        this.idleSince = now;
    }

    private State stateOf(UUID id, ChangeLog log) {
        return new State(id, evaluation.analysis().columns(), evaluation::rows, this::liveResult, log);
    }

    private List<Row> liveResult() {
        if (liveResult == null) {
            liveResult = evaluation.rows().stream().map(ResultRow::row).toList();
        }
        return liveResult;
    }

    QueryUpdater updater() {
        return updater;
    }

    /** Returns whether this is a query of Corrosion's modules, which combine the results of several. */
    boolean isLockstep() {
        return lockstep;
    }

    QueryAnalysis analysis() {
        return routedBy;
    }

    /** Returns the id with which the query was created. A durable one may continue with the id that the journal knows. */
    UUID firstId() {
        return firstId;
    }

    UUID id() {
        return state.id();
    }

    QueryIdentity identity() {
        return identity;
    }

    Statement statement() {
        return statement;
    }

    /** Returns the tables whose changes are passed to this query. */
    ReadSet readSet() {
        return routedBy.readSet();
    }

    /** Finds out what the query reads under the schema of this snapshot. On the thread that passes the changes. */
    void followSchema(Connection snapshot) throws SQLException {
        routedBy = evaluation.analysis(snapshot, routedBy);
    }

    Evaluation evaluation() {
        return evaluation;
    }

    /**
     * Registers a subscriber that is about to join. Returns false if the query is closed and a new one is needed.
     *
     * @param fromStart whether the subscriber starts from the current result instead of an earlier position
     */
    synchronized boolean enter(boolean fromStart) {
        if (closed) {
            return false;
        }
        members++;
        wantedFromStart |= fromStart;
        return true;
    }

    /**
     * Returns whether the query is now abandoned.
     *
     * @param mayResume whether the subscriber can come back with a position
     */
    synchronized boolean leave(Subscriber subscriber, boolean mayResume, long now) {
        subscribers.remove(subscriber);
        members--;
        idleSince = now;
        resumable |= mayResume;
        return isAbandoned();
    }

    private boolean isAbandoned() {
        return members == 0 && !resumable && !identity.durable();
    }

    /** Closes the query if nobody follows it or can resume it, and returns whether that is so. */
    synchronized boolean closeIfAbandoned() {
        closed |= isAbandoned();
        return isAbandoned();
    }

    /** Closes the query if it has had no subscribers since then. Returns whether it is closed without subscribers. */
    synchronized boolean closeIfIdleSince(long then) {
        if (members == 0 && idleSince - then <= 0) {
            closed = true;
        }
        return closed && members == 0;
    }

    synchronized long idleSince() {
        return idleSince;
    }

    synchronized boolean isIdle() {
        return members == 0;
    }

    /** Adds a subscriber. In a turn of the query. */
    void join(Subscriber subscriber, Map<ActorId, Long> versions) {
        Throwable reason = failure();
        if (reason != null) {
            subscriber.failed(reason);
        } else if (subscriber.isLive()) {
            admit(subscriber, state, versions);
        } else {
            // the current rows, and the log as it will be when it has reached this state
            List<ResultRow> rows = subscriber.isFresh() ? evaluation.rows() : List.of();
            State now = new State(state.id(), state.columns(), () -> rows, state.result(), state.log());
            delivery.then(() -> admit(subscriber, now, versions), subscriber::failed);
        }
    }

    synchronized @Nullable Throwable failure() {
        return failure;
    }

    private void admit(Subscriber subscriber, State now, Map<ActorId, Long> versions) {
        Throwable reason;
        synchronized (this) {
            reason = failure;
            if (reason == null && !subscriber.isGone()) {
                subscribers.add(subscriber);
            }
        }
        if (reason == null) {
            subscriber.joined(now, versions);
        } else {
            subscriber.failed(reason);
        }
    }

    /**
     * Looks up the stored state. Must be called first.
     *
     * @param ready must {@link #start} the query; any thread
     * @param onFailure called if results cannot be delivered, now or later
     */
    void open(Runnable ready, Consumer<Throwable> onFailure) {
        delivery.open(
                known -> {
                    stored = known;
                    ready.run();
                },
                onFailure);
    }

    /**
     * Executes the query for the first time. In a turn of the query.
     *
     * @throws SubscriptionLostException if all subscribers want to continue from an earlier position and no state is
     *     stored
     */
    void start(Connection snapshot, LongSupplier clock) throws SQLException {
        long begun = clock.getAsLong();
        Stored known = stored == null ? null : stored.withRows(evaluation.analysis()::restored);
        stored = null;
        if (known == null) {
            requireWantedAnew();
            List<ResultRow> rows = evaluation.start(snapshot);
            ran(rows.size(), clock.getAsLong() - begun);
            delivery.begin(state.id(), rows);
        } else {
            state.log().end();
            state = stateOf(known.id(), ChangeLog.restored(kept, known, begun));
            lastChangeId = known.changeId();
            List<ResultChange> missed = evaluation.resume(snapshot, known.rows(), known.rowId());
            long ended = clock.getAsLong();
            stepped(missed, ended, ended - begun);
        }
    }

    private synchronized void requireWantedAnew() {
        if (identity.durable() && !wantedFromStart) {
            closed = true;
            throw new SubscriptionLostException("no earlier durable subscription to this query is known:"
                    + " subscribe again without a position to continue from");
        }
    }

    /**
     * Updates the result. In a turn of the query.
     *
     * @param changed all changes since the last update
     */
    void update(Connection snapshot, ChangedRows changed, LongSupplier clock) throws SQLException {
        long begun = clock.getAsLong();
        List<ResultChange> changes = evaluation.update(snapshot, changed);
        long ended = clock.getAsLong();
        stepped(changes, ended, ended - begun);
    }

    /** Updates the result from the written rows alone, and returns whether they were enough. In a turn of the query. */
    boolean copy(List<WrittenRow> rows, LongSupplier clock) {
        long begun = clock.getAsLong();
        List<ResultChange> changes = evaluation.copy(rows);
        if (changes != null) {
            long ended = clock.getAsLong();
            stepped(changes, ended, ended - begun);
        }
        return changes != null;
    }

    private void ran(int rows, long took) {
        cost = cost.ran(rows, took);
        meter.evaluated(took);
    }

    private void stepped(List<ResultChange> changes, long now, long took) {
        ran(evaluation.size(), took);
        liveResult = null;
        State current = state;
        // Without a change, too: the order may depend on something that is not a column of the result.
        tell(current, true);
        if (changes.isEmpty()) {
            return;
        }
        List<RowChange> numbered = new ArrayList<>(changes.size());
        for (int i = 0; i < changes.size(); i++) {
            numbered.add(change(changes.get(i), i == changes.size() - 1));
        }
        List<RowChange> step = List.copyOf(numbered);
        delivery.tell(step, current.log(), () -> {
            current.log().add(step, now);
            tell(current, false);
        });
    }

    private synchronized List<Subscriber> subscribers() {
        return List.copyOf(subscribers);
    }

    private void tell(State current, boolean live) {
        for (Subscriber subscriber : subscribers()) {
            if (subscriber.isLive() == live) {
                subscriber.stepped(current);
            }
        }
    }

    private RowChange change(ResultChange change, boolean last) {
        Cause cause = change.cause();
        @Nullable ActorId actor = cause == null ? null : cause.actor();
        return new RowChange(
                change.type(),
                change.id(),
                change.row(),
                change.old(),
                ++lastChangeId,
                actor,
                cause == null ? 0 : cause.version(),
                last);
    }

    /** Drops old changes. Any thread. */
    void forgetOld(long now) {
        if (state.log().hasTooMuch(now)) {
            updater.execute(this, () -> dropOld(now));
        }
        // Otherwise only later changes would remove the values of a deleted row from the journal.
        delivery.forget(state.log().expired(now));
    }

    private void dropOld(long now) {
        State current = state;
        delivery.then(
                () -> {
                    if (current.log().drop(now)) {
                        tell(current, false);
                    }
                },
                reason -> {});
    }

    /** Ends the query, since it has no subscribers. */
    void end() {
        state.log().end();
        delivery.end();
    }

    /** Passes on the result, if the log leads up to it. No thread may work on this query any more. */
    synchronized void passResultTo(LastResultListener receiver) {
        if (failure != null || subscribers.isEmpty() || state.log().lastId() != lastChangeId) {
            return;
        }
        if (lastResult == null) {
            lastResult = evaluation.rows().stream()
                    .map(row -> new RowSnapshot(row.id(), row.row()))
                    .toList();
        }
        receiver.endsWith(lastResult);
    }

    /** Ends the query with an error for all subscribers. */
    void fail(Throwable reason) {
        List<Subscriber> all;
        synchronized (this) {
            closed = true;
            failure = reason;
            all = List.copyOf(subscribers);
            subscribers.clear();
        }
        all.forEach(subscriber -> subscriber.failed(reason));
    }

    NodeStatus.Subscription status() {
        Cost known = cost;
        return new NodeStatus.Subscription(
                statement.sql(),
                List.copyOf(readSet().tables()),
                known.rows(),
                state.log().lastId(),
                evaluation.tier(),
                subscribers().size(),
                known.runs(),
                Duration.ofNanos(known.nanos()));
    }
}
