package dev.corrosion.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.corrosion.internal.LogQueue;
import dev.corrosion.internal.QueuedLog;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Blocks event loops and the queue when they log, as a log file on a stalled disk does, until it is closed. */
final class BlockedLog extends UnsynchronizedAppenderBase<ILoggingEvent> implements AutoCloseable {

    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.corrosion");
    private final @Nullable Level level = logger.getLevel();
    private final CompletableFuture<Boolean> recovered = new CompletableFuture<>();

    BlockedLog() {
        System.setProperty(LogQueue.DIRECT, "false");
        start();
        logger.addAppender(this);
        logger.setLevel(Level.INFO);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (Thread.currentThread().getName().matches("corrosion-(quic|log).*")) {
            recovered.join();
        }
    }

    boolean isBlocking() {
        return recovered.getNumberOfDependents() > 0;
    }

    @Override
    public void close() {
        logger.setLevel(level);
        logger.detachAppender(this);
        recovered.complete(true);
        System.setProperty(LogQueue.DIRECT, "true");
        QueuedLog.LINES.flush(120); // or the next test would find these lines
    }
}
