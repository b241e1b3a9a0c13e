package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLagException;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionOptions.OnLag;
import dev.corrosion.query.ResultRow;
import dev.corrosion.subscription.ChangeLog.Step;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.FluxSink;

/**
 * Receives the rows and then every change. It reads the log of the query on demand, so the log holds everything that
 * waits for it. If the log drops changes that it has not read, it either fails or receives the rest as one combined
 * step.
 */
final class EventSubscriber implements Subscriber {

    /** Advice in errors when the subscription cannot continue. */
    static final String ANEW = "subscribe again without a position to continue from";

    private final FluxSink<SubscriptionEvent> sink;
    private final SubscriptionOptions options;
    /** Runs when the node has closed and all events are delivered; null if the subscriber does not wait for them. */
    private final @Nullable Runnable afterLastEvent;

    private final AtomicInteger work = new AtomicInteger();

    /** Position in the log; null until the subscriber has joined. Guarded by this, like all fields below. */
    private @Nullable Step position;

    private @Nullable State state;
    private Iterator<? extends SubscriptionEvent> current = Collections.emptyIterator();
    private @Nullable CombinedSteps coalesced;
    private int stage;
    private @Nullable Iterator<ResultRow> snapshot;
    private Map<ActorId, Long> snapshotVersions = Map.of();
    private long snapshotEnd;
    private @Nullable Throwable failure;
    private boolean complete;

    /** Stages of the initial events. */
    private static final int COLUMNS = 0;

    private static final int ROWS = 1;
    private static final int CHANGES = 2;

    EventSubscriber(FluxSink<SubscriptionEvent> sink, SubscriptionOptions options, @Nullable Runnable afterLastEvent) {
        this.afterLastEvent = afterLastEvent;
        this.sink = sink;
        this.options = options;
    }

    @Override
    public void joined(State state, Map<ActorId, Long> versions) {
        SubscriptionOptions.Position from = options.from();
        synchronized (this) {
            this.state = state;
            if (from == null) {
                position = state.log().latest();
                snapshot = state.rows().get().iterator();
                snapshotVersions = versions;
                snapshotEnd = position.lastId();
            } else {
                position = from.subscription().equals(state.id()) ? state.log().after(from.changeId()) : null;
                if (position == null) {
                    failure = lost(from, state);
                }
            }
        }
        wake();
    }

    private static SubscriptionLostException lost(SubscriptionOptions.Position from, State state) {
        return new SubscriptionLostException(
                from.subscription().equals(state.id())
                        ? "change " + from.changeId() + " of subscription " + from.subscription()
                                + " is unknown, or too far ahead; those after "
                                + state.log().oldest() + " up to "
                                + state.log().lastId() + " are kept: " + ANEW
                        : "subscription " + from.subscription() + " of this query is unknown: " + ANEW);
    }

    @Override
    public void stepped(State state) {
        synchronized (this) {
            Step at = position;
            if (coalesced != null || (at != null && at.isDropped())) {
                fellBehind(state);
            }
        }
        wake();
    }

    /** From now on the steps are collected instead of read from the log, until they are requested. */
    private void fellBehind(State state) {
        Step at = position;
        if (options.onLag() == OnLag.FAIL) {
            failure = new SubscriptionLagException("the subscriber is too slow: changes up to "
                    + state.log().oldest() + " have been dropped, and it has received those up to "
                    + (at == null ? 0 : at.lastId()) + ". Process events faster, subscribe again, or use coalescing");
            position = null;
            return;
        }
        CombinedSteps all = coalesced == null ? new CombinedSteps(at == null ? 0 : at.lastId()) : coalesced;
        while (at != null && at.next() != null) {
            at = at.next();
            all.add(at.changes());
        }
        coalesced = all;
        position = at;
    }

    @Override
    public void failed(Throwable reason) {
        synchronized (this) {
            failure = reason;
            position = null;
        }
        wake();
    }

    @Override
    public void completed() {
        synchronized (this) {
            complete = true;
        }
        wake();
    }

    @Override
    public boolean goesOn() {
        return afterLastEvent != null;
    }

    @Override
    public boolean isLive() {
        return false;
    }

    @Override
    public boolean isFresh() {
        return options.from() == null;
    }

    @Override
    public boolean isGone() {
        return sink.isCancelled();
    }

    /** Called when there may be events to deliver, or new demand. Any thread. */
    void wake() {
        if (work.getAndIncrement() != 0) {
            return;
        }
        int seen;
        do {
            seen = work.get();
            deliver();
        } while (work.addAndGet(-seen) != 0);
    }

    private void deliver() {
        while (!sink.isCancelled()) {
            SubscriptionEvent event = null;
            Throwable failed;
            boolean ended;
            synchronized (this) {
                failed = failure;
                boolean wanted = sink.requestedFromDownstream() > 0;
                if (failed == null && wanted) {
                    event = next();
                }
                ended = complete && (wanted || afterLastEvent == null);
            }
            if (failed != null) {
                sink.error(failed);
                return;
            } else if (event != null) {
                sink.next(event);
            } else {
                if (ended) {
                    if (afterLastEvent != null) {
                        afterLastEvent.run();
                    }
                    sink.complete();
                }
                return;
            }
        }
    }

    private @Nullable SubscriptionEvent next() {
        State known = state;
        if (known == null) {
            return null;
        }
        if (stage == COLUMNS) {
            stage = snapshot == null ? CHANGES : ROWS;
            return new Columns(known.id(), known.columns());
        }
        Iterator<ResultRow> rows = snapshot;
        Step at = position;
        if (stage == ROWS && rows != null && at != null) {
            if (rows.hasNext()) {
                ResultRow row = rows.next();
                return new RowSnapshot(row.id(), row.row());
            }
            snapshot = null;
            stage = CHANGES;
            return new EndOfQuery(snapshotEnd, snapshotVersions);
        }
        return nextChange();
    }

    private @Nullable SubscriptionEvent nextChange() {
        while (!current.hasNext()) {
            CombinedSteps gathered = coalesced;
            Step at = position;
            if (gathered != null) {
                coalesced = null;
                current = gathered.changes();
            } else if (at == null || at.next() == null) {
                return null;
            } else {
                Step next = at.next();
                position = next;
                current = next == null ? Collections.emptyIterator() : unseen(next.changes());
            }
        }
        return current.next();
    }

    /** A subscriber may continue in the middle of a step. */
    private Iterator<RowChange> unseen(List<RowChange> changes) {
        SubscriptionOptions.Position from = options.from();
        return from == null
                ? changes.iterator()
                : changes.stream()
                        .filter(change -> change.changeId() > from.changeId())
                        .iterator();
    }
}
