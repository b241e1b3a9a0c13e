package dev.corrosion.spring.autoconfigure.databases;

import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.ORDERS;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.global;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.own;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;

/** The message itself names the database, so that any pattern of the log shows it. */
@Tag("long")
class DatabaseLogTests {

    private static final String SHOP = "corrosion.database.name=shop";
    private static final String PREFIX = "[database shop] ";

    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.corrosion");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(appender);
    }

    @Test
    void onlyTheLinesOfTheNamedNodeBeginWithItsDatabase(@TempDir Path directory) {
        try (DatabaseApplications cluster = new DatabaseApplications(directory)) {
            ConfigurableApplicationContext first = cluster.start("shop-1", ORDERS, SHOP);
            cluster.awaitKnown(first);
            ConfigurableApplicationContext second = cluster.start("shop-2", ORDERS, SHOP);
            own(first).backup(directory.resolve("of-shop.db"));
            global(first).backup(directory.resolve("of-global.db"));

            assertThat(linesWith("schema: ", "orders")).as("the writer").allMatch(line -> line.startsWith(PREFIX));
            assertThat(linesWith("Member ", own(second).actorId().shortId()))
                    .as("the event loop")
                    .allMatch(line -> line.startsWith(PREFIX + "Member "));
            assertThat(linesWith("Backup written", "of-shop.db"))
                    .as("the thread of the caller")
                    .allMatch(line -> line.startsWith(PREFIX + "Backup written"));

            assertThat(linesWith("Member ", global(second).actorId().shortId()))
                    .allMatch(line -> line.startsWith("Member "));
            assertThat(linesWith("Backup written", "of-global.db")).allMatch(line -> line.startsWith("Backup written"));
        }
    }

    /** Waits for the first such line. */
    private List<String> linesWith(String event, String subject) {
        return await().until(
                        () -> lines.stream()
                                .filter(line -> line.contains(event) && line.contains(subject))
                                .toList(),
                        found -> !found.isEmpty());
    }
}
