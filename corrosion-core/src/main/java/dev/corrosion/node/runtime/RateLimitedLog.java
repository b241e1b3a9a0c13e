package dev.corrosion.node.runtime;

import dev.corrosion.internal.QueuedLog;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Log whose lines peers can cause. The rate is limited, since one bad message may be followed by a flood. Thread-safe.
 */
public final class RateLimitedLog {

    /** Period for which the limit applies. */
    static final Duration QUIET = Duration.ofMinutes(1);

    /** Usual limit of warnings in each {@link #QUIET}. */
    public static final int MAX_WARNINGS = 20;

    private final QueuedLog log;
    private final int maxLines;
    private final LongSupplier nanoTime;
    private long quietSince;
    private int lines;

    /** @param maxLines in each {@link #QUIET}, plus one that announces the suppression */
    public RateLimitedLog(QueuedLog log, int maxLines, LongSupplier nanoTime) {
        this.log = log;
        this.maxLines = maxLines;
        this.nanoTime = nanoTime;
        this.quietSince = nanoTime.getAsLong();
    }

    public void warn(String format, Object... arguments) {
        if (mayLog()) {
            log.warn(format, arguments);
        }
    }

    public void info(String format, Object... arguments) {
        if (mayLog()) {
            log.info(format, arguments);
        }
    }

    public void error(String format, Object... arguments) {
        if (mayLog()) {
            log.error(format, arguments);
        }
    }

    private synchronized boolean mayLog() {
        long now = nanoTime.getAsLong();
        if (now - quietSince >= QUIET.toNanos()) {
            quietSince = now;
            lines = 0;
        }
        if (lines > maxLines) {
            return false;
        }
        lines++;
        if (lines > maxLines) {
            log.warn("More than {} messages of this kind; further ones are suppressed for {}", maxLines, QUIET);
        }
        return lines <= maxLines;
    }
}
