package dev.corrosion.internal;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/** Logs on another thread, since the log file may be on a stalled disk. For event loops, holders of locks, and reports of a stall. */
public record QueuedLog(Logger target) {

    private static final Pool LINES = new Pool("corrosion-log", 1, 4096);

    public QueuedLog(Class<?> owner) {
        this(LoggerFactory.getLogger(owner));
    }

    public void debug(String format, @Nullable Object... arguments) {
        log(Level.DEBUG, format, arguments);
    }

    public void info(String format, @Nullable Object... arguments) {
        log(Level.INFO, format, arguments);
    }

    public void warn(String format, @Nullable Object... arguments) {
        log(Level.WARN, format, arguments);
    }

    public void error(String format, @Nullable Object... arguments) {
        log(Level.ERROR, format, arguments);
    }

    public void log(Level level, String format, @Nullable Object... arguments) {
        if (target.isEnabledForLevel(level)) {
            FormattingTuple line = MessageFormatter.arrayFormat(format, arguments);
            Map<String, String> context = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
            offer(() -> {
                MDC.setContextMap(context);
                target.atLevel(level).setCause(line.getThrowable()).log(line.getMessage());
                MDC.clear();
            });
        }
    }

    /** Waits until the queued lines are written, but at most this long. */
    public static void flush(long seconds) {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        offer(() -> written.complete(true));
        written.completeOnTimeout(false, seconds, TimeUnit.SECONDS).join();
    }

    private static void offer(Runnable task) {
        try {
            LINES.execute(task);
        } catch (RejectedExecutionException full) {
            // The log takes no lines, so it cannot report their loss either.
        }
    }
}
