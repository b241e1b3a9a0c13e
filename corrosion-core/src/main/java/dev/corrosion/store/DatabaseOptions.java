package dev.corrosion.store;

import dev.corrosion.CorrosionOptions;
import java.time.Duration;

/**
 * Options of a database.
 *
 * @param writeTimeout default of the maximum time that a local transaction waits and runs, and the maximum wait for its flush
 * @param readTimeout default of the maximum time that a read waits and runs
 */
public record DatabaseOptions(Duration writeTimeout, Duration readTimeout) {

    /** Maximum timeout; longer ones are reduced to it, since their nanoseconds could overflow. */
    static final Duration MAX_TIMEOUT = Duration.ofDays(10_000);

    public static final DatabaseOptions DEFAULTS =
            new DatabaseOptions(CorrosionOptions.DEFAULT_TIMEOUT, CorrosionOptions.DEFAULT_TIMEOUT);

    public DatabaseOptions {
        writeTimeout = requireTimeout(writeTimeout);
        readTimeout = requireTimeout(readTimeout);
    }

    public static DatabaseOptions of(CorrosionOptions node) {
        return new DatabaseOptions(node.writeTimeout(), node.queryTimeout());
    }

    static Duration requireTimeout(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("a timeout must be positive: " + timeout);
        }
        return timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout;
    }

    /** Formats a duration for messages. */
    public static String seconds(Duration timeout) {
        long millis = timeout.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
    }
}
