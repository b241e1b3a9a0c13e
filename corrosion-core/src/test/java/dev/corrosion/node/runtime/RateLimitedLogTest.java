package dev.corrosion.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.corrosion.internal.QueuedLog;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RateLimitedLogTest {

    @Test
    void warnsOfSuppressedLinesOnlyIfOneIsAProblem() {
        Logger logger = (Logger) LoggerFactory.getLogger(RateLimitedLogTest.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setAdditive(false);
        logger.setLevel(Level.INFO);
        AtomicLong now = new AtomicLong();
        RateLimitedLog log = new RateLimitedLog(new QueuedLog(logger), 1, now::get);
        String suppressed = "More than 1 messages of this kind; further ones are suppressed for PT1M";

        for (int i = 0; i < 3; i++) {
            log.info("joined");
        }
        log.warn("down");
        log.warn("down");
        now.set(RateLimitedLog.QUIET.toNanos());
        log.warn("down");
        log.warn("failed");
        log.info("joined");

        assertThat(lines.list)
                .map(line -> line.getLevel() + " " + line.getFormattedMessage())
                .containsExactly(
                        "INFO joined", "INFO " + suppressed, "WARN " + suppressed, "WARN down", "WARN " + suppressed);
    }
}
