package dev.corrosion.node.replication;

import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/**
 * Takes the trace of a caller to the writer thread. Tracers register a hook with Reactor that decorates a task with the context of the
 * thread that schedules it, so no API of a tracer is needed. Created on the caller's thread, and then used by the writer thread only.
 */
final class CallerContext {

    private @Nullable Runnable work;
    private final Runnable decorated =
            Schedulers.onSchedule(() -> Objects.requireNonNull(work).run());

    /** Runs work in the context of the caller. */
    <T> T call(Supplier<T> supplier) {
        Outcome<T> outcome = new Outcome<>();
        work = () -> outcome.take(supplier);
        decorated.run();
        return outcome.get();
    }

    /** Carries a failure past the hooks, one of which might catch it and so let half a transaction commit. */
    private static final class Outcome<T> {

        private @Nullable T result;
        private @Nullable Throwable failure;

        void take(Supplier<T> supplier) {
            try {
                result = supplier.get();
            } catch (RuntimeException | Error e) {
                failure = e;
            }
        }

        T get() {
            if (failure instanceof Error error) {
                throw error;
            }
            if (failure instanceof RuntimeException exception) {
                throw exception;
            }
            return Objects.requireNonNull(result, "a hook of Schedulers.onScheduleHook has not run its task");
        }
    }
}
