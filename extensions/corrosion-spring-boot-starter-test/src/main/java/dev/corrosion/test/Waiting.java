package dev.corrosion.test;

import dev.corrosion.CorrosionException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Polls a condition until it is met. */
final class Waiting {

    private static final Duration POLL = Duration.ofMillis(5);

    /** Returns descriptions of what is missing; empty if the condition is met. */
    @FunctionalInterface
    interface Condition {
        List<String> missing();
    }

    private Waiting() {}

    /** @throws AssertionError with the given message if the timeout expires */
    static void until(Duration timeout, Condition condition, Function<List<String>, String> message) {
        long deadline = System.nanoTime() + timeout.toNanos();
        List<String> missing = condition.missing();
        while (!missing.isEmpty()) {
            if (System.nanoTime() - deadline >= 0) {
                throw new AssertionError(message.apply(missing));
            }
            LockSupport.parkNanos(POLL.toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw new CorrosionException("Interrupted while waiting for a test cluster", null);
            }
            missing = condition.missing();
        }
    }
}
