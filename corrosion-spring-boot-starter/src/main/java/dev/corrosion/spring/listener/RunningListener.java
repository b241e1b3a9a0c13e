package dev.corrosion.spring.listener;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionOptions.Position;
import dev.corrosion.internal.BackOff;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.RowMapper;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;
import reactor.util.retry.Retry.RetrySignal;

/**
 * Subscription of a listener method from a start to the next stop. Invokes the method once at a time. A stop lets the
 * running call complete and cancels pending retries.
 */
final class RunningListener<T> implements Running {

    private static final Logger log = LoggerFactory.getLogger(RunningListener.class);

    private final ListenerMethod method;
    private final Statement query;
    private final Corrosion corrosion;
    private final RowMapper<T> mapper;
    private final Scheduler workers;
    private final BackOff backOff;
    private final FailureLog failures = new FailureLog(log, Level.ERROR);
    private final FailureLog unsaved = new FailureLog(log, Level.ERROR);
    private final Sinks.Empty<Void> stop = Sinks.empty();
    private final Sinks.Empty<Void> stopped = Sinks.empty();
    private final @Nullable PositionFile file;
    private @Nullable Disposable work;
    private volatile boolean stopping;

    // Accessed by one call at a time, in an order established by Reactor.
    private UUID subscription = new UUID(0, 0);
    private @Nullable Position position;

    /** @param file where the position is kept; null for a listener that begins anew after a restart */
    RunningListener(
            ListenerMethod method,
            Statement query,
            Corrosion corrosion,
            RowMapper<T> mapper,
            Scheduler workers,
            BackOff backOff,
            @Nullable PositionFile file) {
        this.method = method;
        this.query = query;
        this.corrosion = corrosion;
        this.mapper = mapper;
        this.workers = workers;
        this.backOff = backOff;
        this.file = file;
    }

    RunningListener<T> start() {
        position = file == null ? null : file.read();
        // The "DelayError" variants let the running call complete before an error or completion is propagated.
        Flux<?> calls = method.takesChanges()
                ? lasting(Flux.defer(this::events)).concatMapDelayError(this::take, false, 1)
                : lasting(corrosion.live(query)).concatMapDelayError(this::takeAll, false, 1);
        work = calls.retryWhen(withDelay(this::streamFailed))
                .doFinally(signal -> ended())
                .subscribe();
        return this;
    }

    @Override
    public Mono<Void> stop() {
        stopping = true;
        stop.tryEmitEmpty();
        return stopped.asMono();
    }

    /** Stops the listener and interrupts a running call. */
    @Override
    public void dispose() {
        stopping = true;
        stop.tryEmitEmpty();
        if (work != null) {
            work.dispose();
        }
    }

    private <E> Flux<E> lasting(Flux<E> source) {
        return source.subscribeOn(workers)
                .concatWith(Mono.error(() -> new CorrosionException("The node was closed")))
                .takeUntilOther(stop.asMono());
    }

    private Flux<SubscriptionEvent> events() {
        Position last = position;
        SubscriptionOptions coalescing = SubscriptionOptions.DEFAULT.coalescing();
        SubscriptionOptions options = file == null ? coalescing : coalescing.durable();
        return corrosion.subscribe(query, last == null ? options : options.from(last.subscription(), last.changeId()));
    }

    private Mono<Boolean> takeAll(List<Row> rows) {
        if (stopping) {
            return Mono.empty();
        }
        return Mono.defer(() -> method.call(rows.stream().map(mapper::map).toList()))
                .doOnSuccess(done -> succeeded(failures))
                .subscribeOn(workers)
                .thenReturn(true);
    }

    private Mono<Boolean> take(SubscriptionEvent event) {
        if (stopping) {
            return Mono.empty(); // prefetched
        }
        if (event instanceof Columns columns) {
            subscription = columns.subscription();
        } else if (event instanceof EndOfQuery end) {
            reached(end.changeId());
        } else if (event instanceof RowSnapshot row) {
            return call(() -> new Change<>(SubscriptionEvent.Type.INSERT, mapper.map(row.row()), null), row.rowId());
        } else if (event instanceof RowChange change) {
            return call(() -> change(change), change.rowId()).doOnSuccess(done -> reached(change.changeId()));
        }
        return Mono.empty();
    }

    /** Goes on if the position cannot be stored: then a restart repeats changes. */
    private void reached(long changeId) {
        Position next = new Position(subscription, changeId);
        position = next;
        if (file == null) {
            return;
        }
        try {
            file.write(next);
            succeeded(unsaved);
        } catch (IOException e) {
            failed(unsaved, "to store its position, without which a restart repeats changes", e);
        }
    }

    private void ended() {
        if (file != null) {
            file.close();
        }
        stopped.tryEmitEmpty();
    }

    private Change<T> change(RowChange change) {
        Row old = change.old();
        return new Change<>(change.type(), mapper.map(change.row()), old == null ? null : mapper.map(old));
    }

    private Mono<Boolean> call(Supplier<Change<T>> change, long rowId) {
        return Mono.defer(() -> method.call(change.get()))
                .doOnSuccess(done -> succeeded(failures))
                .subscribeOn(workers)
                .retryWhen(withDelay(retry -> failed(failures, "to handle a change of row " + rowId, retry.failure())))
                .thenReturn(true);
    }

    private void streamFailed(RetrySignal retry) {
        if (retry.failure() instanceof SubscriptionLostException) {
            position = null;
            log.warn(
                    "Listener {} cannot resume at its last position; it receives the current rows again, but not the"
                            + " deletions since then",
                    method,
                    retry.failure());
        } else {
            failed(failures, "to handle the result of its query", retry.failure());
        }
    }

    /** Retries after a delay. A stop during the delay ends the retries; a running call is not affected by it. */
    private Retry withDelay(Consumer<RetrySignal> onFailure) {
        return Retry.from(signals -> signals.concatMap(failure -> {
                    onFailure.accept(failure);
                    return Mono.firstWithSignal(
                            Mono.delay(backOff.after(failure.totalRetriesInARow()), workers)
                                    .thenReturn(true),
                            stop.asMono().thenReturn(false));
                })
                .takeWhile(again -> again));
    }

    /** @param task what the listener failed to do, as an infinitive */
    private void failed(FailureLog attempts, String task, Throwable failure) {
        attempts.failedBecause(
                failure.toString(), "Listener {} failed {}; retrying until it succeeds", method, task, failure);
    }

    private void succeeded(FailureLog attempts) {
        attempts.succeeded("Listener {} succeeded after {} failed attempts", method, attempts.count());
    }
}
