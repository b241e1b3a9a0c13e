package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the disk of a database has stopped answering. A busy writer is no evidence, since it may run a long statement or
 * wait for the application. It only starts a probe, and the disk has stalled if that does not return either.
 *
 * <p>It counts checks instead of reading a clock, so the time for which the process was paused does not count. One thread at a time
 * checks; any may read.
 */
final class DiskStall {

    /** Checks that must find the same work in progress before the disk is probed, and checks between probes. */
    static final int BUSY_CHECKS = 5;

    /** Checks that the probe may take. On a slow disk, it waits behind several flushes. */
    static final int PROBE_CHECKS = 15;

    private static final Logger log = LoggerFactory.getLogger(DiskStall.class);

    private final Path file;
    private final Supplier<Future<?>> prober;

    private Future<?> probe = CompletableFuture.completedFuture(true);
    private OptionalLong work = OptionalLong.empty();
    private long busy;
    private long unanswered;
    private volatile Optional<String> error = Optional.empty();

    /** @param prober begins to write and flush a small file, without blocking. A failure is an answer, too */
    DiskStall(Path file, Supplier<Future<?>> prober) {
        this.file = file;
        this.prober = prober;
    }

    /** @param oldest identifies the oldest transaction or flush in progress */
    void check(OptionalLong oldest) {
        busy = oldest.isPresent() && oldest.equals(work) ? busy + 1 : 0;
        work = oldest;
        if (probe.isDone()) {
            unanswered = 0;
            if (error.isPresent()) {
                error = Optional.empty();
                log.info("Resolved: the disk of {} answers again", file);
            }
            if (busy > 0 && busy % BUSY_CHECKS == 0) {
                probe = prober.get();
            }
        } else if (++unanswered >= PROBE_CHECKS && busy >= PROBE_CHECKS && error.isEmpty()) {
            String reason = DiskStalledException.describe(file);
            error = Optional.of(reason); // first, since the log may be on that disk
            log.error("Writes are refused until the disk recovers: {}", reason);
        }
    }

    Optional<String> error() {
        return error;
    }

    /** Returns the failure of a write of the application, whose thread would only wait for its timeout. */
    Optional<CorrosionException> refusal() {
        return error.map(reason -> new DeadlineException("nothing was written, because " + reason));
    }
}
