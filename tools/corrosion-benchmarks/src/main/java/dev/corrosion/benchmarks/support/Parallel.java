package dev.corrosion.benchmarks.support;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Runs a task on several threads at once. */
public final class Parallel {

    /** Gets the number of its thread, from 0. */
    public interface Task {
        void run(int number) throws Exception;
    }

    private Parallel() {}

    /** Returns when all threads have ended. */
    public static void run(int threads, Task task) {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        List<Callable<Integer>> tasks = IntStream.range(0, threads)
                .<Callable<Integer>>mapToObj(number -> () -> {
                    task.run(number);
                    return number;
                })
                .toList();
        try {
            for (Future<Integer> done : pool.invokeAll(tasks)) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw new BenchmarkException("a client failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchmarkException("interrupted", e);
        } finally {
            pool.shutdownNow();
        }
    }
}
