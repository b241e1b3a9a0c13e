package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.QueuedLog;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;

/**
 * Subscription to a result, whose rows it reports by key: first all, then those that have changed. Subscribes again after a
 * failure. Used on the thread of the node, except as noted.
 */
final class ResultFeed implements Disposable {

    private static final QueuedLog log = new QueuedLog(ResultFeed.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** Events that may wait for the thread. */
    private static final int MAX_WAITING = 256;

    /** Receives rows by key. */
    interface Listener {

        /**
         * Takes over rows.
         *
         * @param all whether these are all rows of the result; otherwise those that have changed together
         */
        void changed(boolean all, Map<String, ChangedRow> rows);
    }

    private final DeliveryNode node;
    private final Statement query;
    private final Function<Row, String> key;
    private final Listener listener;
    private volatile @Nullable Attempt attempt;
    private volatile boolean isClosed;
    private final FailureLog failures = new FailureLog(log.target());
    private boolean isAmbiguous;

    ResultFeed(DeliveryNode node, Statement query, Function<Row, String> key, Listener listener) {
        this.node = node;
        this.query = query;
        this.key = key;
        this.listener = listener;
    }

    void open() {
        if (!isClosed) {
            Attempt next = new Attempt();
            attempt = next;
            node.subscribe(query).subscribe(next);
        }
    }

    /** May be called on any thread. */
    @Override
    public void dispose() {
        isClosed = true;
        Attempt last = attempt;
        if (last != null) {
            last.cancel();
        }
    }

    private void failed(Throwable failure) {
        if (isClosed) {
            return;
        }
        failures.failed("Failed to follow the result of {}; subscribing again until it succeeds", query.sql(), failure);
        node.schedule(RETRY, this::open);
    }

    private final class Attempt extends BaseSubscriber<SubscriptionEvent> {

        private final Map<String, ChangedRow> rows = new LinkedHashMap<>();

        /** IDs of the rows that a step inserts or updates, since another row with the same key may be deleted in it. */
        private final Map<String, Long> ids = new LinkedHashMap<>();

        /** Events that wait for the thread, and how many came since it was asked to take them. */
        private final Queue<SubscriptionEvent> events = new ConcurrentLinkedQueue<>();

        private final AtomicInteger arrived = new AtomicInteger();

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            request(MAX_WAITING);
        }

        @Override
        protected void hookOnNext(SubscriptionEvent event) {
            events.add(event);
            if (arrived.getAndIncrement() == 0) {
                node.execute(this::takeAll);
            }
        }

        private void takeAll() {
            try {
                int taken = arrived.get();
                while (taken > 0 && !isDisposed()) {
                    for (int i = 0; i < taken; i++) {
                        take(events.remove());
                    }
                    request(taken);
                    taken = arrived.addAndGet(-taken);
                }
            } catch (RuntimeException e) { // for example a row that somebody wrote by hand
                cancel();
                failed(e);
            }
        }

        @Override
        protected void hookOnError(Throwable failure) {
            node.execute(() -> failed(failure));
        }

        private void take(SubscriptionEvent event) {
            if (event instanceof RowSnapshot row) {
                String name = key.apply(row.row());
                if (rows.put(name, new ChangedRow(row.row(), false, null, 0)) != null) {
                    warnOfAmbiguousKey(name);
                }
            } else if (event instanceof EndOfQuery) {
                report(true);
            } else if (event instanceof RowChange change) {
                take(change);
                if (change.last()) {
                    report(false);
                }
            }
        }

        private void take(RowChange change) {
            String name = key.apply(change.row());
            Row old = change.old();
            if (old != null && !key.apply(old).equals(name)) {
                delete(change, key.apply(old), old);
            }
            if (change.type() == SubscriptionEvent.Type.DELETE) {
                delete(change, name, change.row());
            } else {
                rows.put(name, new ChangedRow(change.row(), false, change.actor(), change.version()));
                ids.put(name, change.rowId());
            }
        }

        private void delete(RowChange change, String name, Row row) {
            Long successor = ids.get(name);
            if (successor == null || successor == change.rowId()) {
                rows.put(name, new ChangedRow(row, true, change.actor(), change.version()));
            }
        }

        private void report(boolean all) {
            failures.succeeded();
            Map<String, ChangedRow> complete = new LinkedHashMap<>(rows);
            rows.clear();
            ids.clear();
            listener.changed(all, complete);
        }
    }

    private void warnOfAmbiguousKey(String name) {
        if (!isAmbiguous) {
            isAmbiguous = true;
            log.error(
                    "Several rows of {} have the key {}, and only the last one is handled: name more columns in the key",
                    query.sql(),
                    name);
        }
    }
}
