package dev.corrosion.internal;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

class PoolTest {

    /** Work for borrowed threads, which the test does. */
    private final List<Runnable> borrowed = new ArrayList<>();

    @Test
    void borrowsNoMoreThreadsAndQueuesNoMoreTasksThanAllowed() {
        Pool pool = new Pool(borrowed::add, "test", 2, 1, failure -> {});
        List<Integer> done = new ArrayList<>();
        IntStream.range(0, 3).forEach(i -> pool.execute(() -> done.add(i)));

        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        assertThat(borrowed).hasSize(2);

        pool.shutdown();
        assertThat(pool.isTerminated()).isFalse();
        borrowed.forEach(work -> Threads.awaitEnd(started(work)));
        assertThat(done).containsExactly(0, 1, 2);
        assertThat(pool.isTerminated()).isTrue();
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void threadHasNameAndClassLoaderOnlyWhileItIsBorrowed() {
        List<Object> seen = new ArrayList<>();
        Runnable look = () -> {
            seen.add(Thread.currentThread().getName());
            seen.add(Thread.currentThread().getContextClassLoader());
            seen.add(Thread.currentThread().isInterrupted());
        };
        Pool pool = new Pool(borrowed::add, "test", 1, 1, failure -> {});
        pool.execute(() -> {
            Thread.currentThread().interrupt();
            throw new AssertionError("does not concern the next task");
        });
        pool.execute(look);

        Threads.awaitEnd(started(() -> {
            borrowed.get(0).run();
            look.run();
        }));

        assertThat(seen)
                .containsExactly("test", Thread.currentThread().getContextClassLoader(), false, "lent", null, false);
    }

    @Test
    void runsTaskLaterIfTheSystemRefusesAThread() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        Pool pool = new Pool(
                work -> {
                    if (attempts.incrementAndGet() == 1) {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                    started(work);
                },
                "test",
                1,
                0,
                failure -> {});

        assertThat(pool.submit(() -> "done").get(2, MINUTES)).isEqualTo("done");
    }

    @Test
    void goesOnIfTheReportOfAFailureFails() {
        Pool pool = new Pool(borrowed::add, "test", 1, 1, failure -> {
            throw new OutOfMemoryError("in the report");
        });
        AtomicInteger done = new AtomicInteger();
        pool.execute(() -> {
            throw new OutOfMemoryError("in the task");
        });
        pool.execute(done::incrementAndGet);

        Threads.awaitEnd(started(borrowed.get(0)));

        assertThat(done).hasValue(1);
    }

    @Test
    void periodicTaskGoesOnIfThereIsNoMemoryForItsTimer() throws Exception {
        CountDownLatch runs = new CountDownLatch(2);
        AtomicInteger attempts = new AtomicInteger();
        PoolScheduler scheduler = new PoolScheduler(new Pool("test", 1, 1));

        scheduler.schedule(runs::countDown, 0, () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new OutOfMemoryError("simulated");
            }
            return 1_000_000;
        });

        assertThat(runs.await(2, MINUTES)).isTrue();
        scheduler.dispose();
    }

    @Test
    void taskMayShutItsPoolDown() throws Exception {
        Pool pool = new Pool("test", 1, 0);

        assertThat(pool.submit(() -> pool.shutdownNow().isEmpty() && !Thread.interrupted())
                        .get(2, MINUTES))
                .isTrue();
        assertThat(pool.awaitTermination(2, MINUTES)).isTrue();
    }

    @Test
    void workerRunsItsTasksInOrder() throws Exception {
        Scheduler.Worker worker = Pool.scheduler("test", 4).createWorker();
        List<Integer> done = new ArrayList<>();
        CompletableFuture<List<Integer>> all = new CompletableFuture<>();

        IntStream.range(0, 5000).forEach(i -> worker.schedule(() -> done.add(i)));
        worker.schedule(() -> all.complete(done));

        assertThat(all.get(2, MINUTES))
                .isEqualTo(IntStream.range(0, 5000).boxed().toList());
    }

    @Test
    void blockedWorkerDelaysNoOtherAndIsInterruptedWhenDisposed() throws Exception {
        Scheduler scheduler = Pool.scheduler("test", 2);
        Scheduler.Worker blocked = scheduler.createWorker();
        CountDownLatch begun = new CountDownLatch(2);
        CountDownLatch interrupted = new CountDownLatch(1);
        Runnable block = () -> {
            try {
                begun.countDown();
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.countDown();
            }
        };
        blocked.schedule(block, 1, MILLISECONDS);
        Disposable later = blocked.schedule(() -> {}, 1, HOURS);
        scheduler.createWorker().schedule(begun::countDown, 2, MILLISECONDS);
        assertThat(begun.await(2, MINUTES)).isTrue();

        blocked.dispose();

        assertThat(interrupted.await(2, MINUTES)).isTrue();
        assertThat(later.isDisposed()).isTrue();
        assertThat(blocked.schedule(() -> {}).isDisposed()).isTrue();
    }

    @Test
    void periodicTaskGoesOnAfterAFailure() throws Exception {
        CountDownLatch runs = new CountDownLatch(2);
        Runnable failing = () -> {
            runs.countDown();
            throw new IllegalStateException("expected");
        };
        Disposable task = Pool.scheduler("test", 1).schedulePeriodically(failing, 0, 10, MILLISECONDS);

        assertThat(runs.await(2, MINUTES)).isTrue();
        task.dispose();
    }

    private static Thread started(Runnable work) {
        Thread thread = Threads.daemon("lent", work);
        thread.start();
        return thread;
    }
}
