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

    private static final String SUPPRESSED = "More than {} messages of this kind; further ones are suppressed for {}";

    private final QueuedLog log;
    private final int maxLines;
    private final LongSupplier nanoTime;
    private long quietSince;
    private int lines;
    private boolean informed;
    private boolean warned;

    /** @param maxLines in each {@link #QUIET}, plus those that announce the suppression */
    public RateLimitedLog(QueuedLog log, int maxLines, LongSupplier nanoTime) {
        this.log = log;
        this.maxLines = maxLines;
        this.nanoTime = nanoTime;
        this.quietSince = nanoTime.getAsLong();
    }

    public void warn(String format, Object... arguments) {
        if (mayLog(true)) {
            log.warn(format, arguments);
        }
    }

    public void info(String format, Object... arguments) {
        if (mayLog(false)) {
            log.info(format, arguments);
        }
    }

    /** Only a suppressed problem is worth a warning: the healthy start of a large cluster exceeds the limit too. */
    private synchronized boolean mayLog(boolean problem) {
        long now = nanoTime.getAsLong();
        if (now - quietSince >= QUIET.toNanos()) {
            quietSince = now;
            lines = 0;
            informed = false;
            warned = false;
        }
        if (lines < maxLines) {
            lines++;
            return true;
        }
        if (problem && !warned) {
            log.warn(SUPPRESSED, maxLines, QUIET);
            warned = true;
        } else if (!informed) {
            log.info(SUPPRESSED, maxLines, QUIET);
        }
        informed = true;
        return false;
    }
}
