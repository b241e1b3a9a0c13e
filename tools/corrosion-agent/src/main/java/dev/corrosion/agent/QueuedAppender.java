package dev.corrosion.agent;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.corrosion.internal.LogQueue;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;

/** A queue before a configured appender. Each has its own, so the console goes on while a file blocks. */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {

    private final LogQueue lines = new LogQueue();
    private final Appender<ILoggingEvent> target;

    private QueuedAppender(Appender<ILoggingEvent> target) {
        this.target = target;
        this.name = target.getName();
        start();
    }

    static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            SpringApplication.getShutdownHandlers().add(context::stop); // drains the queues, also after a failed start
            Map<Appender<ILoggingEvent>, QueuedAppender> queues = new HashMap<>();
            for (Logger logger : context.getLoggerList()) {
                logger.iteratorForAppenders().forEachRemaining(appender -> {
                    logger.addAppender(queues.computeIfAbsent(appender, QueuedAppender::new));
                    logger.detachAppender(appender);
                });
            }
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        event.getCallerData(); // for patterns with %line
        lines.execute(() -> target.doAppend(event));
    }

    @Override
    public void stop() {
        lines.execute(target::stop);
        lines.flush(3);
    }
}
