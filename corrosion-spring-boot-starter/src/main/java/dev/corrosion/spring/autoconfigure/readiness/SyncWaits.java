package dev.corrosion.spring.autoconfigure.readiness;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.SchemaException;
import dev.corrosion.SyncState;
import dev.corrosion.internal.Pool;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Blocks the start of an application until its node has reached a state. */
public final class SyncWaits {
    private enum Step {
        REACHED,
        ADVANCING,
        WAITING
    }

    private SyncWaits() {}

    /** Returns whether the state was reached before the node had received nothing for the timeout. */
    public static boolean await(Corrosion node, Predicate<SyncState> wanted, Duration timeout) {
        return await(outcomes(node, wanted, timeout));
    }

    public static Flux<Boolean> outcomes(Corrosion node, Predicate<SyncState> wanted, Duration timeout) {
        return node.syncStates()
                .map(SyncState::unlessRejected)
                .map(state ->
                        wanted.test(state) ? Step.REACHED : state.waitEndsByItself() ? Step.ADVANCING : Step.WAITING)
                .distinctUntilChanged()
                .switchMap(step -> switch (step) {
                    case REACHED -> Mono.just(true);
                    case ADVANCING -> Mono.never();
                    case WAITING -> Mono.delay(timeout, Pool.elastic()).thenReturn(false);
                });
    }

    /** Returns the first outcome, or false if there is none. */
    public static boolean await(Flux<Boolean> outcomes) {
        CompletableFuture<Boolean> first = outcomes.next().toFuture();
        try {
            return Boolean.TRUE.equals(first.get());
        } catch (InterruptedException e) {
            first.cancel(false);
            Thread.currentThread().interrupt();
            throw new CorrosionException("Interrupted while waiting for the data of the cluster", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SchemaException refusal) {
                throw refusal;
            }
            throw new CorrosionException("Failed to wait for the data of the cluster: " + e.getMessage(), e);
        }
    }
}
