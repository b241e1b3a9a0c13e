package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.Caller;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.Threads;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Decides whether the disk of a database has stopped answering. Work that lasts is no evidence, since it may run a long statement or
 * wait for the application. It only starts a probe. The disk is silent from then on, until the probe or any other flush completes.
 *
 * <p>It counts checks and slices of waiting instead of reading a clock, so a pause of the process does not count. Thread-safe.
 */
final class DiskStall {

    /** Checks that must find the same work in progress before the disk is probed, and checks between probes. */
    static final int BUSY_CHECKS = 5;

    private static final int CHECK_MILLIS = 1000;
    private static final int SLICE_MILLIS = 100;
    private static final int SLICES_PER_PROBE = 10;

    private static final QueuedLog log = new QueuedLog(DiskStall.class);

    /** The time since a probe began or the number of flushes changed. All callers share it, so their waits do not add up. */
    private record Silence(Future<?> probe, long flushes, AtomicLong checks, AtomicLong slices) {

        boolean exceeds(DiskWait wait) {
            return !probe.isDone()
                    && Math.max((checks.get() - 1) * CHECK_MILLIS, slices.get() * SLICE_MILLIS) >= wait.millis;
        }
    }

    private final Path file;
    private final Function<Executor, Future<?>> prober;
    private final LongSupplier flushes;

    /** Needs no limit: each task has a caller, and only a stop begins work on a silent disk. */
    private final Pool threads = new Pool("corrosion-disk", Integer.MAX_VALUE, 0);

    /** {@link System#nanoTime} at which the calls in progress began. */
    private final Map<Thread, Long> running = new ConcurrentHashMap<>();

    private Silence silence =
            new Silence(CompletableFuture.completedFuture(true), 0, new AtomicLong(), new AtomicLong());

    // Owned by check.
    private OptionalLong work = OptionalLong.empty();
    private long busy;
    private boolean logged;

    /**
     * @param prober begins to write and flush a small file, without blocking. A failure is an answer, too
     * @param flushes counts the completed flushes of the database, behind which the probe waits on a slow disk
     */
    DiskStall(Path file, Function<Executor, Future<?>> prober, LongSupplier flushes) {
        this.file = file;
        this.prober = prober;
        this.flushes = flushes;
    }

    /** @param probe whether to begin a probe if none is in progress */
    private synchronized Silence silence(boolean probe) {
        boolean answered = silence.probe().isDone();
        if (answered ? probe : silence.flushes() != flushes.getAsLong()) {
            Future<?> awaited = answered ? prober.apply(threads) : silence.probe();
            silence = new Silence(awaited, flushes.getAsLong(), new AtomicLong(), new AtomicLong());
        }
        return silence;
    }

    /** Call it each second, on one thread at a time, with the times at which the transactions and flushes in progress began. */
    void check(LongStream busySince) {
        OptionalLong oldest = LongStream.concat(
                        busySince, running.values().stream().mapToLong(Long::longValue))
                .min();
        busy = oldest.isPresent() && oldest.equals(work) ? busy + 1 : 0;
        work = oldest;
        silence(busy > 0 && busy % BUSY_CHECKS == 0).checks().incrementAndGet();
        Optional<String> error = error();
        if (error.isPresent() && !logged) {
            log.error("Writes are refused until the disk recovers: {}", error.get());
        } else if (error.isEmpty() && logged) {
            log.info("Resolved: the disk of {} answers again", file);
        }
        logged = error.isPresent();
    }

    boolean isProbing() {
        return !silence(false).probe().isDone();
    }

    /** Returns whether a caller would give up at once. Until the disk counts as stalled, the first caller always tries. */
    boolean isSilent(DiskWait wait) {
        Silence now = silence(false);
        return now.exceeds(now.slices().get() > 0 ? wait : DiskWait.CLOSE);
    }

    static String describe(Path file) {
        return "the disk of " + file + " does not answer; check its volume";
    }

    Optional<String> error() {
        return isSilent(DiskWait.CLOSE) ? Optional.of(describe(file)) : Optional.empty();
    }

    /** Returns the failure of a write of the application, whose thread would only wait for its timeout. */
    Optional<CorrosionException> refusal() {
        return error().map(reason -> new DeadlineException("nothing was written, because " + reason));
    }

    /** Borrows a thread, since nothing interrupts a call of the file system. Even a read can block: SQLite notes it in a mapped file. */
    Optional<CorrosionException> call(DiskWait wait, Runnable task) {
        if (running.containsKey(Thread.currentThread())) {
            task.run();
            return Optional.empty();
        }
        if (wait != DiskWait.STOP && wait != DiskWait.CLOSE && isSilent(wait)) {
            return Optional.of(new CorrosionException(describe(file)));
        }
        Thread caller = Caller.current();
        CompletableFuture<?> result =
                CompletableFuture.supplyAsync(() -> Caller.represent(caller, () -> run(task)), threads);
        Future<?> flush = wait == DiskWait.LAST_WRITE ? silence(true).probe() : result;
        int beforeProbe = wait == DiskWait.CLOSE ? SLICES_PER_PROBE : 2;
        for (int slice = -beforeProbe; !(result.isDone() && flush.isDone()); slice++) {
            if ((slice >= 0 || wait != DiskWait.CLOSE) && isSilent(wait)) {
                return Optional.of(new CorrosionException(describe(file)));
            }
            AtomicLong slices =
                    silence(slice >= 0 && slice % SLICES_PER_PROBE == 0).slices();
            long before = slices.get();
            if (!Threads.await(result.isDone() ? flush : result, SLICE_MILLIS)) {
                slices.compareAndSet(before, before + 1);
            }
        }
        Threads.join(result);
        return Optional.empty();
    }

    private boolean run(Runnable task) {
        running.put(Thread.currentThread(), System.nanoTime());
        try {
            task.run();
            return true;
        } finally {
            running.remove(Thread.currentThread());
        }
    }
}
