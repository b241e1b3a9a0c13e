package dev.corrosion.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.MDC;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;

/**
 * A logger that does not wait for the log. For event loops, holders of locks, and reports about the disk. A line keeps its pattern and
 * arguments, and with Logback its caller, since error trackers group by these.
 */
public final class QueuedLog extends NodeLog {

    public static final LogQueue LINES = new LogQueue();

    private static final String LOGBACK = "ch.qos.logback.classic.Logger";

    private static final Set<Class<?>> IMMUTABLE =
            Set.of(String.class, Boolean.class, Integer.class, Long.class, Double.class, Duration.class, Instant.class);

    public QueuedLog(Class<?> owner) {
        super(owner);
    }

    public QueuedLog(Logger target) {
        super(target);
    }

    @Override
    void write(Level level, String format, @Nullable Object[] arguments, @Nullable Throwable cause) {
        @Nullable Object[] values = Arrays.stream(arguments).map(QueuedLog::frozen).toArray();
        StackTraceElement caller = target().getClass().getName().equals(LOGBACK) ? caller() : null;
        Map<String, String> context = context();
        LINES.execute(() -> {
            Map<String, String> former = context();
            MDC.setContextMap(context);
            if (caller == null) {
                super.write(level, format, values, cause);
            } else {
                LogbackLine.write(target(), level, format, values, cause, caller);
            }
            MDC.setContextMap(former);
        });
    }

    /** Returns an argument that is known to be immutable, or else its present text, since it may change before the line is written. */
    private static @Nullable Object frozen(@Nullable Object argument) {
        return argument == null || argument instanceof Enum<?> || IMMUTABLE.contains(argument.getClass())
                ? argument
                : MessageFormatter.basicArrayFormat("{}", new Object[] {argument});
    }

    /** Skips this class and those that wrap it, such as {@link FailureLog}. */
    private static @Nullable StackTraceElement caller() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> !frame.getClassName().endsWith("Log"))
                        .findFirst())
                .map(StackWalker.StackFrame::toStackTraceElement)
                .orElse(null);
    }

    private static Map<String, String> context() {
        return Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
    }
}
