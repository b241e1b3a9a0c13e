package dev.corrosion.store;

import dev.corrosion.internal.Caller;
import dev.corrosion.internal.Pool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Runs work on a borrowed thread, so that its caller can stop waiting if the disk stalls. Nothing interrupts a call of the file
 * system, and even a read can block, since SQLite notes it in a mapped file.
 *
 * <p>All callers share one probe, so their waits do not add up. They count slices of time, so a pause of the process is one slice.
 * Thread-safe.
 */
final class DiskCalls {

    private static final Duration SLICE = Duration.ofMillis(100);

    /** Slices of a call until its first probe, and between further ones. */
    private static final int FIRST_SLICES = 2;

    private static final int LATER_SLICES = 10;

    private record Probe(Future<?> answer, AtomicLong slices) {}

    private final Path file;
    private final Runnable writeAndFlush;
    private final BooleanSupplier stalled;

    /** Needs no limit: each task has a caller, and no work begins on a silent disk. */
    private final Pool threads = new Pool("corrosion-disk", Integer.MAX_VALUE, 0);

    /** {@link System#nanoTime} at which the work in progress began. */
    private final Map<Thread, Long> running = new ConcurrentHashMap<>();

    private volatile Probe probe = new Probe(CompletableFuture.completedFuture(true), new AtomicLong());

    DiskCalls(Path file, Runnable writeAndFlush, BooleanSupplier stalled) {
        this.file = file;
        this.writeAndFlush = writeAndFlush;
        this.stalled = stalled;
    }

    /** Returns the answer to the probe in progress, or to a new one. Does not block. */
    Future<?> probe() {
        return currentProbe().answer();
    }

    private synchronized Probe currentProbe() {
        if (probe.answer().isDone()) {
            probe = new Probe(CompletableFuture.runAsync(writeAndFlush, threads), new AtomicLong());
        }
        return probe;
    }

    LongStream runningSince() {
        return running.values().stream().mapToLong(Long::longValue);
    }

    /** Returns whether the probe in progress has exhausted this patience. */
    boolean isSilent(DiskWait wait) {
        Probe last = probe;
        return !last.answer().isDone()
                && (stalled.getAsBoolean() || last.slices().get() * SLICE.toNanos() >= wait.patience.toNanos());
    }

    /** See {@link Database#unlessStalled}. */
    <T> T call(DiskWait wait, Supplier<T> work) {
        if (running.containsKey(Thread.currentThread())) {
            return work.get();
        }
        if (wait != DiskWait.CLOSE && isSilent(wait)) {
            throw new DiskStalledException(file);
        }
        Thread caller = Caller.current();
        CompletableFuture<T> result = CompletableFuture.supplyAsync(() -> run(caller, work), threads);
        if (wait == DiskWait.STOP_WITH_FLUSH) {
            awaitProbe(wait, () -> false);
        }
        int slices = wait == DiskWait.CLOSE ? LATER_SLICES : FIRST_SLICES;
        while (!await(result, slices)) {
            awaitProbe(wait, result::isDone);
            slices = LATER_SLICES;
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private <T> T run(Thread caller, Supplier<T> work) {
        running.put(Thread.currentThread(), System.nanoTime());
        try {
            return Caller.represent(caller, work);
        } finally {
            running.remove(Thread.currentThread());
        }
    }

    private void awaitProbe(DiskWait wait, BooleanSupplier needless) {
        Probe awaited = currentProbe();
        while (!awaited.answer().isDone() && !needless.getAsBoolean()) {
            if (isSilent(wait)) {
                throw new DiskStalledException(file);
            }
            long before = awaited.slices().get();
            await(awaited.answer(), 1);
            awaited.slices().compareAndSet(before, before + 1);
        }
    }

    /** Returns whether the result is there. Keeps an interrupt for the caller, since an application may stop because of one. */
    private static boolean await(Future<?> result, int slices) {
        boolean interrupted = Thread.interrupted();
        try {
            result.get(slices * SLICE.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return result.isDone();
        } catch (InterruptedException e) {
            interrupted = true;
            return false;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
