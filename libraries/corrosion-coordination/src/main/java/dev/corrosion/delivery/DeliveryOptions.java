package dev.corrosion.delivery;

import dev.corrosion.Statement;
import dev.corrosion.internal.BackOff;
import java.time.Duration;
import java.util.List;

/**
 * Options of a listener whose rows are shared among instances.
 *
 * @param name name of the listener, the same on all instances
 * @param query query whose rows are delivered
 * @param key columns of its result that identify a row
 * @param concurrency maximum number of rows that this instance handles at a time
 * @param maxAttempts number of failures after which a row is given up
 * @param firstRetry delay after the first failure, which doubles with each further one
 * @param lastRetry maximum delay
 * @param joinTimeout how long to wait for the data of other nodes before the first delivery; zero if there are none
 * @param group application to which the name belongs; empty if it has no name
 * @param kind what is delivered
 */
public record DeliveryOptions(
        String name,
        Statement query,
        List<String> key,
        int concurrency,
        int maxAttempts,
        Duration firstRetry,
        Duration lastRetry,
        Duration joinTimeout,
        String group,
        Kind kind) {

    /** What a listener delivers. */
    public enum Kind {
        /** Changes, beginning with the rows that the result has at the first deployment. */
        ALL_ROWS,
        /** Changes after the first deployment. */
        NEW_ROWS,
        /** Requests in {@code corrosion_scheduled_runs}. The query ends with the condition for the task, its only parameter. */
        RUNS
    }

    public DeliveryOptions {
        key = List.copyOf(key);
        if (name.isBlank() || key.isEmpty() || concurrency < 1 || maxAttempts < 1) {
            throw new IllegalArgumentException("a listener needs a name, a key, and at least one call and one attempt");
        }
    }

    /** Returns the delay after this number of consecutive failures. */
    Duration retryAfter(int failures) {
        return new BackOff(firstRetry, lastRetry).after(failures - 1L);
    }
}
