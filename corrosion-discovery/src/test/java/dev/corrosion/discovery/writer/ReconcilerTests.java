package dev.corrosion.discovery.writer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.test.scheduler.VirtualTimeScheduler;

class ReconcilerTests {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final List<String> batches = new ArrayList<>();
    private final Queue<Runnable> duringBatches = new ArrayDeque<>();
    private final Reconciler<Integer> reconciler = new Reconciler<>("rows", time, (keys, all, requested) -> {
        batches.add(time.now(TimeUnit.MILLISECONDS) + " ms " + (all ? "all" : new TreeSet<>(keys)));
        Optional.ofNullable(duringBatches.poll()).ifPresent(Runnable::run);
    });

    @Test
    void keysShareTheEarliestBatch() {
        reconciler.compareLater(1, SECOND);
        reconciler.compareLater(2, Duration.ofMillis(50));
        time.advanceTimeBy(SECOND);

        assertThat(batches).containsExactly("50 ms [1, 2]");
    }

    @Test
    void keyThatArrivesDuringABatchGetsTheNextOne() {
        duringBatches.add(() -> reconciler.compareLater(1, SECOND));
        reconciler.changed(1);
        time.advanceTimeBy(SECOND);

        assertThat(batches).containsExactly("0 ms [1]", "1000 ms [1]");
    }

    @Test
    void failureReachesTheCallerAndIsRetriedForAllRows() {
        List<CompletableFuture<Void>> callers = new ArrayList<>();
        duringBatches.addAll(Collections.<Runnable>nCopies(3, () -> {
            callers.add(reconciler.published().toFuture());
            throw new IllegalStateException("the disk is full");
        }));
        reconciler.changed(1);
        time.advanceTimeBy(Duration.ofMinutes(1));

        assertThat(callers.get(0)).isCompletedExceptionally();
        assertThat(batches).containsExactly("0 ms [1]", "100 ms all", "300 ms all", "700 ms all");
    }

    @Test
    void tooManyKeysBecomeAComparisonOfAllRows() {
        IntStream.range(0, 10_000).forEach(key -> reconciler.compareLater(key, SECOND));
        time.advanceTimeBy(SECOND);

        assertThat(batches).containsExactly("1000 ms all");
    }

    @Test
    void stopDropsTheQueue() {
        reconciler.compareLater(1, SECOND);
        reconciler.stop();
        time.advanceTimeBy(SECOND);
        reconciler.resume();
        reconciler.changed(2);

        assertThat(batches).containsExactly("1000 ms [2]");
    }

    @Test
    void failedWatchComparesAllRowsAndSubscribesAgain() {
        Queue<Flux<Integer>> streams = new ArrayDeque<>(List.of(
                Flux.error(new IllegalStateException()),
                Flux.just(7).delayElements(Duration.ofMillis(50), time),
                Flux.never()));
        Disposable watch = reconciler.watch(streams::remove, SECOND, reconciler::changed);
        time.advanceTimeBy(Duration.ofMinutes(1));
        watch.dispose();

        assertThat(batches).containsExactly("1000 ms all", "1050 ms [7]", "2050 ms all");
        assertThat(streams).isEmpty();
    }
}
