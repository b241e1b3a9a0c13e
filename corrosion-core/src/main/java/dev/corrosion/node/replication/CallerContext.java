package dev.corrosion.node.replication;

import dev.corrosion.internal.NodeLog;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/**
 * Takes the trace of a caller to the writer thread. Tracers register a hook with Reactor that decorates a task with the context of the
 * thread that schedules it, so no API of a tracer is needed. Other hooks run too, but none can change the outcome of a write.
 *
 * <p>Created on the caller's thread, and then used by the writer thread only.
 */
final class CallerContext {

    private static final NodeLog log = new NodeLog(CallerContext.class);

    private @Nullable Runnable work;
    private final Runnable decorated =
            decorate(() -> Objects.requireNonNull(work).run());

    private static Runnable decorate(Runnable task) {
        try {
            return Schedulers.onSchedule(task);
        } catch (RuntimeException e) {
            log.debug("A schedule hook of Reactor has failed, so a write runs without the context of its caller", e);
            return task;
        }
    }

    /** Runs work in the context of the caller. */
    <T> T call(Supplier<T> supplier) {
        Outcome<T> outcome = new Outcome<>(supplier);
        work = outcome::run;
        try {
            decorated.run();
        } catch (RuntimeException e) {
            log.debug("A schedule hook of Reactor has failed around a write", e);
        }
        return outcome.get();
    }

    /** Runs work once, and carries its failure past the hooks, one of which might catch it and so let half a transaction commit. */
    private static final class Outcome<T> {

        private final Supplier<T> supplier;
        private @Nullable T result;
        private @Nullable Throwable failure;

        Outcome(Supplier<T> supplier) {
            this.supplier = supplier;
        }

        void run() {
            try {
                if (result == null && failure == null) {
                    result = supplier.get();
                }
            } catch (RuntimeException | Error e) {
                failure = e;
            }
        }

        T get() {
            run(); // in case a hook has not
            if (failure instanceof Error error) {
                throw error;
            }
            if (failure instanceof RuntimeException exception) {
                throw exception;
            }
            return Objects.requireNonNull(result);
        }
    }
}
