package dev.corrosion.internal;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/** A logger that does not wait for the log. For event loops, holders of locks, and reports about the disk. */
public record QueuedLog(Logger target) {

    public static final LogQueue LINES = new LogQueue();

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
            Map<String, String> context = context();
            LINES.execute(() -> {
                Map<String, String> former = context();
                MDC.setContextMap(context);
                target.atLevel(level).setCause(line.getThrowable()).log(line.getMessage());
                MDC.setContextMap(former);
            });
        }
    }

    private static Map<String, String> context() {
        return Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
    }
}
