package dev.corrosion.discovery.writer;

import dev.corrosion.internal.BackOff;
import dev.corrosion.internal.FailureLog;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The work queue of one source of rows, like that of a Kubernetes controller. It collects the keys whose wanted or stored
 * rows have changed, and lets the source compare and write them in a batch. After a failure it repeats that for all keys.
 *
 * <p>Thread-safe. The monitor guards only the queue. One batch runs at a time, on the scheduler and without the monitor.
 *
 * @param <K> says which rows to compare; where a key is expected, null stands for all rows
 */
public final class Reconciler<K> {

    private static final BackOff RETRY_DELAY = new BackOff(Duration.ofMillis(100), Duration.ofSeconds(1));

    /** Longest wait of a change for others. A single caller does not wait. */
    private static final Duration LINGER = Duration.ofMillis(5);

    /** A batch with more keys compares all rows. */
    private static final int MAX_KEYS = 2000;

    private static final Logger log = LoggerFactory.getLogger(Reconciler.class);

    /** Knows which rows are wanted. */
    public interface Source<K> {
        /**
         * Makes the stored rows equal to the wanted ones.
         *
         * @param all whether to compare the rows of all other keys, too
         * @param requested whether a wanted row has changed; otherwise any difference comes from another writer
         */
        void reconcile(Set<K> keys, boolean all, boolean requested);
    }

    private final class Batch {
        private final Set<K> keys = new HashSet<>();
        private final Sinks.Empty<Void> done = Sinks.empty();
        private boolean all;
        private long delayMillis = Long.MAX_VALUE;

        /** Number of changes of wanted rows, for which callers may wait. */
        private int changes;

        void add(@Nullable K key) {
            if (key == null || keys.size() >= MAX_KEYS) {
                all = true;
            } else {
                keys.add(key);
            }
        }
    }

    private final String subject;
    private final Scheduler scheduler;
    private final Source<K> source;
    private final FailureLog failures = new FailureLog(log);

    private Batch next = new Batch();
    private @Nullable Batch current;

    /** Callers that overlapped in the last transaction are likely to be back soon, and then share the next one. */
    private int expectedChanges = 1;

    private boolean stopped;

    /** @param subject names the rows in the log, in the plural */
    public Reconciler(String subject, Scheduler scheduler, Source<K> source) {
        this.subject = subject;
        this.scheduler = scheduler;
        this.source = source;
    }

    /** Drops the queue, and runs no batch until {@link #resume}. A running batch is not interrupted. */
    public synchronized void stop() {
        stopped = true;
        next.done.tryEmitEmpty();
        next = new Batch();
    }

    public synchronized void resume() {
        stopped = false;
    }

    /**
     * Follows a stream that tells of changes of the stored rows, and subscribes again if the stream ends. Changes are
     * missed meanwhile, so all rows are compared then.
     */
    public <T> Disposable watch(Supplier<Flux<T>> events, Duration resubscribeDelay, Consumer<T> handler) {
        return Flux.defer(events)
                .doOnNext(handler)
                .doOnError(e -> log.debug("Failed to watch the {}; retrying in {}", subject, resubscribeDelay, e))
                .onErrorComplete()
                .repeatWhen(ends -> ends.delayElements(resubscribeDelay, scheduler)
                        .doOnNext(end -> compareLater(null, Duration.ZERO)))
                .subscribe();
    }

    /** Notes that the source wants other rows for a key. */
    public synchronized void changed(@Nullable K key) {
        next.add(key);
        next.changes++;
        runAfter(next.changes >= expectedChanges ? Duration.ZERO : LINGER);
    }

    /** Notes that the stored rows of a key may differ from the wanted ones. */
    public synchronized void compareLater(@Nullable K key, Duration delay) {
        next.add(key);
        runAfter(delay);
    }

    /** Completes when the changes that were made so far are in the tables, or fails with the next attempt to write them. */
    public synchronized Mono<Void> published() {
        Batch last = next.changes > 0 ? next : current;
        return last != null && last.changes > 0 && !stopped ? last.done.asMono() : Mono.empty();
    }

    private synchronized void runAfter(Duration delay) {
        if (!stopped && delay.toMillis() < next.delayMillis) {
            next.delayMillis = delay.toMillis();
            schedule(next);
        }
    }

    /** While a batch runs, the next one is scheduled by {@link #finish}. */
    private synchronized void schedule(Batch batch) {
        if (current == null && batch.delayMillis < Long.MAX_VALUE) {
            scheduler.schedule(() -> run(batch), batch.delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void run(Batch batch) {
        synchronized (this) {
            if (batch != next) {
                return; // it has run, or was dropped by a stop
            }
            current = batch;
            next = new Batch();
        }
        try {
            source.reconcile(batch.keys, batch.all, batch.changes > 0);
            finish(batch, null);
            batch.done.tryEmitEmpty();
        } catch (RuntimeException | Error e) {
            finish(batch, e);
            batch.done.tryEmitError(e);
        }
    }

    private synchronized void finish(Batch batch, @Nullable Throwable failure) {
        current = null;
        if (stopped) {
            return;
        }
        if (failure == null) {
            failures.succeeded("The {} are written to the catalogue again", subject);
        } else {
            batch.keys.forEach(next::add);
            next.all = true;
            next.delayMillis = RETRY_DELAY.after(failures.count()).toMillis();
            failures.failed("Failed to write the {} to the catalogue; retrying in the background", subject, failure);
        }
        if (batch.changes > 0) {
            expectedChanges = batch.changes + next.changes;
        }
        if (next.changes > 0) {
            next.delayMillis = next.changes >= expectedChanges ? 0 : LINGER.toMillis();
        }
        schedule(next);
    }
}
