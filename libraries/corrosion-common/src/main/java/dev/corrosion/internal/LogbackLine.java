package dev.corrosion.internal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;

/** Logs a line for a caller on another thread, for which SLF4J has no means. Needs Logback. */
final class LogbackLine {

    private LogbackLine() {}

    static void write(
            org.slf4j.Logger target,
            org.slf4j.event.Level severity,
            String format,
            @Nullable Object[] arguments,
            @Nullable Throwable cause,
            StackTraceElement caller) {
        Logger logger = (Logger) target;
        Level level = Level.convertAnSLF4JLevel(severity);
        FilterReply reply = logger.getLoggerContext()
                .getTurboFilterList()
                .getTurboFilterChainDecision(null, logger, level, format, arguments, cause);
        if (reply != FilterReply.DENY) {
            LoggingEvent event = new LoggingEvent(Logger.FQCN, logger, level, format, cause, arguments);
            event.setCallerData(new StackTraceElement[] {caller});
            logger.callAppenders(event);
        }
    }
}
