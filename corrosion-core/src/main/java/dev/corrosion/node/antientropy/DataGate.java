package dev.corrosion.node.antientropy;

import dev.corrosion.CorrosionException;
import dev.corrosion.SyncState;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.PositionSupport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Keeps the SQL of the application waiting until the node first answers clients, so that it never sees a part of the rows. The
 * statements of Corrosion's modules pass, since the node needs some of them to get there.
 *
 * <p>The timeout begins with the first call that waits, and all calls share it. Later calls fail at once, and so tie up no threads.
 */
public final class DataGate {

    private static final String CLOSED = "the node is closed";

    private final Duration timeout;
    private final Scheduler subscribers;

    /** Completes with false if the node is closed first. */
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

    /** The present wait of the calls, which completes with the reason for their failure. That does not count once the gate is open. */
    private volatile CompletableFuture<String> wait = new CompletableFuture<>();

    private volatile boolean called;
    private volatile PositionSupport.Observer observer = PositionSupport.Observer.NONE;

    /** On the event loop. */
    private @Nullable Long since;

    /** @param timeout null if no SQL has to wait */
    DataGate(@Nullable Duration timeout, Scheduler subscribers) {
        this.timeout = timeout == null ? Duration.ZERO : timeout;
        this.subscribers = subscribers;
        if (timeout == null) {
            end(true);
        }
    }

    /**
     * On the event loop.
     *
     * @param advancing whether the node's wait is coming to an end by itself, so that the timeout begins anew
     */
    void update(SyncState state, boolean advancing, long now) {
        if (opened.isDone()) {
            return;
        }
        if (state.may(SyncState.Permission.ANSWER)) {
            end(true);
        } else if (state.phase() == SyncState.Phase.REJECTED) {
            fail(state.reason());
        } else if (advancing || !called) {
            since = null;
            if (wait.isDone()) {
                wait = new CompletableFuture<>();
            }
        } else if (since == null) {
            since = now;
        } else if (now - since >= timeout.toNanos()) {
            fail("SQL has waited " + timeout.toMillis()
                    + " ms for the data of the cluster (corrosion.readiness.timeout), but " + state.reason());
        }
    }

    private void fail(String reason) {
        CompletableFuture<String> ending = wait;
        wait = CompletableFuture.completedFuture(reason);
        ending.complete(reason);
    }

    void close() {
        end(false);
    }

    private void end(boolean hasData) {
        opened.complete(hasData);
        wait.complete(CLOSED);
    }

    /** Returns whether the application's SQL has been let through. */
    boolean hasOpened() {
        return opened.getNow(false);
    }

    /** Runs an action, which must not block, when the gate has opened or the node is closed. */
    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    public void whenEnded(Runnable action) {
        opened.thenRun(action);
    }

    /** Sets who is told of the application's queries and writes, and may delay them further. */
    public void observe(PositionSupport.Observer observer) {
        this.observer = observer;
    }

    /** Returns whether {@link #pass} would return at once. */
    public boolean isOpen(CallOrigin origin) {
        return origin != CallOrigin.APPLICATION
                || (hasOpened() && observer.beforeSql().isDone());
    }

    /**
     * Blocks until the caller may run SQL.
     *
     * @throws CorrosionException after the timeout, on an interrupt, or if the node is closed
     */
    public void pass(CallOrigin origin) {
        if (isOpen(origin)) {
            return;
        }
        called = true;
        try {
            CompletableFuture<String> present = wait;
            String failure = opened.isDone() ? CLOSED : present.get();
            if (!hasOpened()) {
                throw new CorrosionException(failure);
            }
            observer.beforeSql().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CorrosionException("interrupted while waiting for the data of the cluster", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a wait is never completed with an exception", e);
        }
    }

    /** Delays a live query. It has no timeout, since an error would end it for good, although the data may still come. */
    public <T> Flux<T> delay(CallOrigin origin, Flux<T> results) {
        return hasOpened() || origin != CallOrigin.APPLICATION
                ? results
                : Mono.fromFuture(opened, true)
                        .filter(hasData -> hasData)
                        .publishOn(subscribers)
                        .flatMapMany(hasData -> results);
    }
}
