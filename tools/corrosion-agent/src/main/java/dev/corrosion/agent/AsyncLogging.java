package dev.corrosion.agent;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;

/** Puts a queue before each configured appender, since its file may be on a stalled disk. */
final class AsyncLogging {

    private AsyncLogging() {}

    static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            SpringApplication.getShutdownHandlers().add(context::stop); // drains the queues, also after a failed start
            Map<Appender<ILoggingEvent>, AsyncAppender> queues = new HashMap<>();
            for (Logger logger : context.getLoggerList()) {
                logger.iteratorForAppenders().forEachRemaining(appender -> {
                    logger.addAppender(queues.computeIfAbsent(appender, target -> queue(context, target)));
                    logger.detachAppender(appender);
                });
            }
        }
    }

    private static AsyncAppender queue(LoggerContext context, Appender<ILoggingEvent> target) {
        AsyncAppender queue = new AsyncAppender();
        queue.setContext(context);
        queue.setName(target.getName());
        queue.setQueueSize(8192);
        queue.setNeverBlock(true);
        queue.setIncludeCallerData(true); // for patterns with %line
        queue.setMaxFlushTime(3000);
        queue.addAppender(target);
        queue.start();
        return queue;
    }
}
