package dev.corrosion.internal;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/** The logger of a node's code. Its lines name the database of the {@link LogContext}. Formats and arguments are those of SLF4J. */
public class NodeLog {

    private final Logger target;

    public NodeLog(Class<?> owner) {
        this(LoggerFactory.getLogger(owner));
    }

    public NodeLog(Logger target) {
        this.target = target;
    }

    public Logger target() {
        return target;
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
            Throwable cause = MessageFormatter.getThrowableCandidate(arguments);
            @Nullable Object[] values = Arrays.copyOf(arguments, arguments.length - (cause == null ? 0 : 1));
            write(level, LogContext.prefixed(format), values, cause);
        }
    }

    void write(Level level, String format, @Nullable Object[] values, @Nullable Throwable cause) {
        if (target instanceof LocationAwareLogger located) { // or this class would be the caller of all lines
            located.log(null, NodeLog.class.getName(), level.toInt(), format, values, cause);
        } else {
            target.atLevel(level).setCause(cause).log(format, values);
        }
    }
}
