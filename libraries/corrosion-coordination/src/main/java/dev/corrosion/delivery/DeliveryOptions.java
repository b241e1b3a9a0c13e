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
 * @param template text of the query before its parameters were bound, which can change the text; empty if it has none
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
        Kind kind,
        String template) {

    /** What a listener delivers. */
    public enum Kind {
        /** Changes, beginning with the old rows, which a query has when it first runs and no earlier query selects. */
        ALL_ROWS,
        /** Changes, but not the old rows. */
        NEW_ROWS,
        /** Changes. If there are old rows, the listener does not begin but reports an {@link OldRowsException}. */
        UNDECIDED,
        /** Requests in {@code corrosion_scheduled_runs}. The query ends with the condition for the task, its only parameter. */
        RUNS
    }

    public DeliveryOptions {
        key = List.copyOf(key);
        if (name.isBlank() || key.isEmpty() || concurrency < 1 || maxAttempts < 1) {
            throw new IllegalArgumentException("a listener needs a name, a key, and at least one call and one attempt");
        }
    }

    /** Creates the options for a query whose parameters have not changed its text. */
    public DeliveryOptions(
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
        this(
                name,
                query,
                key,
                concurrency,
                maxAttempts,
                firstRetry,
                lastRetry,
                joinTimeout,
                group,
                kind,
                template(query));
    }

    /** Returns the {@link #template} of a query that is not bound yet. */
    public static String template(Statement query) {
        return query.parameters().isEmpty() ? "" : query.sql();
    }

    /** Returns whether other instances may run the same query with other parameters. */
    boolean hasSides() {
        return kind != Kind.RUNS && !template.isEmpty();
    }

    /** Returns the delay after this number of consecutive failures. */
    Duration retryAfter(int failures) {
        return new BackOff(firstRetry, lastRetry).after(failures - 1L);
    }
}
