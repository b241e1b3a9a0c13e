package dev.corrosion.store;

import dev.corrosion.internal.UnflushedWriteException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callers whose commits await their flush. It ends their wait if the flush fails or does not come. Like {@link DiskStall}, it
 * counts checks instead of reading a clock, so a pause of the process does not count. Thread-safe.
 */
final class FlushWaits {

    private record Waiting(CompletableFuture<Boolean> flushed, long since) {}

    private final Path file;
    private final Duration timeout;
    private final Consumer<Runnable> flusher;

    /** Oldest first. Bounded by the flusher, which lets the writer wait. */
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

    private volatile long checks;
    private volatile @Nullable Throwable failure;

    /** @param flusher runs a task once everything committed so far is on disk; never, if that fails */
    FlushWaits(Path file, Duration timeout, Consumer<Runnable> flusher) {
        this.file = file;
        this.timeout = timeout;
        this.flusher = flusher;
    }

    /** See {@link Database#flushed}. */
    CompletableFuture<Boolean> add() {
        Waiting one = new Waiting(new CompletableFuture<>(), checks);
        waiting.add(one);
        flusher.accept(() -> {
            waiting.remove(one);
            one.flushed().complete(true);
        });
        Throwable failed = failure;
        if (failed != null) {
            flushFailed(failed);
        }
        return one.flushed();
    }

    /** Call it each second, on one thread at a time. */
    void check() {
        long now = checks;
        checks = now + 1;
        for (Waiting one : waiting) {
            if (Duration.ofSeconds(now - one.since()).compareTo(timeout) < 0) {
                return;
            }
            fail(
                    one,
                    "the disk of " + file + " has not flushed it within " + DatabaseOptions.seconds(timeout)
                            + "; check its volume, or raise the write timeout",
                    null);
        }
    }

    void diskStalled() {
        waiting.forEach(one -> fail(one, DiskStall.describe(file), null));
    }

    /** Also fails all later waits. */
    void flushFailed(Throwable cause) {
        failure = cause;
        waiting.forEach(one -> fail(
                one,
                "the flush of " + file + " has failed (" + cause + "); check its disk, and restart the node",
                cause));
    }

    private void fail(Waiting one, String reason, @Nullable Throwable cause) {
        waiting.remove(one);
        one.flushed().completeExceptionally(new UnflushedWriteException(reason, cause));
    }
}
