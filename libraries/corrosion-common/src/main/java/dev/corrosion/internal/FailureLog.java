package dev.corrosion.internal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Log of a task that is retried until it succeeds. A line for each attempt would flood the log during an outage, so only the
 * first failure and the recovery are reported, and the failures in between are logged at DEBUG. Formats and arguments are
 * those of SLF4J. Thread-safe.
 */
public final class FailureLog {

    private final QueuedLog log;
    private final Level level;
    private String lastReason = "";
    private long failures;

    /** Reports failures as warnings. */
    public FailureLog(Logger log) {
        this(log, Level.WARN);
    }

    public FailureLog(Logger log, Level level) {
        this.log = new QueuedLog(log);
        this.level = level;
    }

    /** Reports a failure, unless the previous attempt has failed too. */
    public void failed(String format, @Nullable Object... arguments) {
        failedBecause("", format, arguments);
    }

    /** Reports a failure, unless the previous attempt has failed for the same reason. */
    public synchronized void failedBecause(String reason, String format, @Nullable Object... arguments) {
        boolean repeated = failures > 0 && reason.equals(lastReason);
        failures++;
        lastReason = reason;
        log.log(repeated ? Level.DEBUG : level, format, arguments);
    }

    /** Reports the recovery at INFO, if the previous attempt has failed. */
    public synchronized void succeeded(String format, @Nullable Object... arguments) {
        if (failures > 0) {
            log.info(format, arguments);
        }
        succeeded();
    }

    /** Ends a series of failures without a log line. */
    public synchronized void succeeded() {
        failures = 0;
    }

    /** Returns the number of failures since the last success. */
    public synchronized long count() {
        return failures;
    }
}
