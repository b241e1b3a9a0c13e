package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.LogContext;
import dev.corrosion.internal.LogQueue;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.QueuedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.helpers.SubstituteLogger;

class QueuedLogTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger(LogQueue.class);
    private final QueuedLog log = new QueuedLog(logger);
    private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> recovered = new CompletableFuture<>();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
            event.prepareForDeferredProcessing();
            event.getCallerData();
            super.append(event);
        }
    };

    @BeforeEach
    void blockTheLog() {
        System.setProperty(LogQueue.DIRECT, "false");
        lines.start();
        logger.addAppender(lines);
        logger.setAdditive(false);
        logger.setLevel(Level.INFO);
        QueuedLog.LINES.execute(() -> {
            blocked.complete(true);
            recovered.join();
        });
        blocked.join();
    }

    private void recover() {
        recovered.complete(true);
        QueuedLog.LINES.flush(120);
    }

    @AfterEach
    void restore() {
        recover();
        System.setProperty(LogQueue.DIRECT, "true");
        logger.detachAppender(lines);
        logger.setAdditive(true);
        logger.setLevel(null);
    }

    @Test
    void writesALineAsItWasWhenItWasLogged() {
        StringBuilder argument = new StringBuilder("{}");
        MDC.put("trace", "a");
        log.warn("Failed at {}", argument, new IllegalStateException("cause"));
        MDC.clear();
        argument.append("later");
        log.info("Resolved");
        log.debug("Hidden");
        QueuedLog.LINES.flush(0);
        assertThat(lines.list).isEmpty();

        recover();

        assertThat(lines.list).map(Object::toString).containsExactly("[WARN] Failed at {}", "[INFO] Resolved");
        assertThat(lines.list.get(0).getThrowableProxy().getMessage()).isEqualTo("cause");
        assertThat(lines.list.get(0).getMDCPropertyMap()).containsEntry("trace", "a");
        assertThat(lines.list.get(1).getMDCPropertyMap()).isEmpty();
    }

    /** Error trackers group by the pattern and the caller. */
    @Test
    void keepsThePatternTheArgumentsAndTheCaller() {
        List<String> names = new ArrayList<>(List.of("a"));
        AtomicInteger count = new AtomicInteger(1);
        int[] ports = {1, 2};
        Object[] arguments = {"seed", 7L, null, names, count, ports};
        new FailureLog(logger).failed("{} {} {} {} {} {}", arguments);
        names.add("b");
        count.set(2);
        ports[0] = 3;
        arguments[0] = "later";

        recover();

        ILoggingEvent line = lines.list.get(0);
        assertThat(line.getMessage()).isEqualTo("{} {} {} {} {} {}");
        assertThat(line.getArgumentArray()).containsExactly("seed", 7L, null, "[a]", "1", "[1, 2]");
        assertThat(line.getFormattedMessage()).isEqualTo("seed 7 null [a] 1 [1, 2]");
        assertThat(line.getCallerData()[0].getMethodName()).isEqualTo("keepsThePatternTheArgumentsAndTheCaller");
    }

    @Test
    void keepsThePatternAndTheArgumentsWithAnotherLogger() {
        SubstituteLogger other = new SubstituteLogger("other", null, true);
        other.setDelegate(logger);
        new QueuedLog(other).warn("Failed at {}", "{}", new IllegalStateException("cause"));

        recover();

        assertThat(lines.list.get(0).getMessage()).isEqualTo("Failed at {}");
        assertThat(lines.list.get(0).getArgumentArray()).containsExactly("{}");
        assertThat(lines.list.get(0).getThrowableProxy().getMessage()).isEqualTo("cause");
    }

    @Test
    void namesTheDatabaseInWhoseContextAPoolWasCreated() {
        Pool shop = LogContext.of("shop").call(() -> new Pool("shop", 1, 1));
        Pool global = new Pool("global", 1, 1);
        CompletableFuture.runAsync(() -> log.info("Line {}", 1), shop).join();
        LogContext.of("shop")
                .call(() -> CompletableFuture.runAsync(() -> log.info("Line {}", 2), global))
                .join();
        log.info("Line {}", 3);

        recover();

        assertThat(lines.list)
                .map(ILoggingEvent::getFormattedMessage)
                .containsExactly("[database shop] Line 1", "Line 2", "Line 3");
    }

    @Test
    void aLineWithoutQueueKeepsThePatternTheCauseAndTheCaller() {
        new NodeLog(logger).warn("Failed at {}", "seed", new IllegalStateException("cause"));

        ILoggingEvent line = lines.list.get(0);
        assertThat(line.getMessage()).isEqualTo("Failed at {}");
        assertThat(line.getArgumentArray()).containsExactly("seed");
        assertThat(line.getThrowableProxy().getMessage()).isEqualTo("cause");
        assertThat(line.getCallerData()[0].getClassName()).isEqualTo(QueuedLogTest.class.getName());
    }

    @Test
    void countsTheLinesThatFoundNoRoom() {
        for (int i = 1; i <= 8200; i++) {
            log.info("Line {}", i);
        }

        recover();

        assertThat(lines.list)
                .map(ILoggingEvent::getFormattedMessage)
                .hasSize(8193)
                .endsWith("Line 8192", "Dropped 8 lines, because the log was blocked or too slow");
    }
}
