package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.corrosion.SyncState;
import dev.corrosion.SyncState.Phase;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Sinks;

/** Tests what an instance says that waits for the data of other nodes, with a clock of its own. */
class SyncWaitTest {

    private record Task(long at, Runnable run) {}

    private final Logger logger = (Logger) LoggerFactory.getLogger(SharedDelivery.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::at));
    private final List<Long> begun = new ArrayList<>();
    private final Sinks.Many<SyncState> states = Sinks.many().replay().latest();
    private long now;

    @BeforeEach
    void followLog() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void leaveLog() {
        logger.detachAppender(lines);
    }

    private void enter(Phase phase, boolean isCopying) {
        states.tryEmitNext(new SyncState(phase, phase == Phase.CURRENT, isCopying, "a reason", false, false, false))
                .orThrow();
    }

    private DeliveryNode node() {
        return (DeliveryNode) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DeliveryNode.class}, (proxy, method, arguments) -> {
                    switch (method.getName()) {
                        case "nanos" -> {
                            return now;
                        }
                        case "syncStates" -> {
                            return states.asFlux();
                        }
                        case "execute" -> ((Runnable) arguments[0]).run();
                        case "schedule" ->
                            tasks.add(new Task(now + ((Duration) arguments[0]).toNanos(), (Runnable) arguments[1]));
                        default -> throw new UnsupportedOperationException(method.getName());
                    }
                    return null;
                });
    }

    private void start(Duration longest) {
        new SyncWait(node(), longest, new DeliveryLog("mailer")).first(() -> begun.add(now));
    }

    private void runUntil(Duration time) {
        while (!tasks.isEmpty() && tasks.element().at() <= time.toNanos()) {
            Task next = tasks.remove();
            now = next.at();
            next.run().run();
        }
    }

    private List<String> log() {
        return lines.list.stream()
                .map(line -> line.getLevel() + " " + line.getFormattedMessage())
                .toList();
    }

    @Test
    void saysThatItWaitsAndThatItGoesOn() {
        enter(Phase.STALE, false);
        start(Duration.ofMinutes(5));
        runUntil(Duration.ofMinutes(1));
        assertThat(log()).singleElement().asString().startsWith("WARN Listener mailer has not received the data");

        enter(Phase.CURRENT, false);
        runUntil(Duration.ofMinutes(2));
        assertThat(begun).hasSize(1);
        assertThat(log()).hasSize(2).last().asString().startsWith("INFO Listener mailer begins");
    }

    @Test
    void beginsWithoutOtherNodesWhenTheTimeIsOver() {
        enter(Phase.UNCONNECTED, false);
        start(Duration.ofSeconds(30));
        runUntil(Duration.ofMinutes(2));

        assertThat(begun).containsExactly(Duration.ofSeconds(30).toNanos());
        assertThat(log()).singleElement().asString().startsWith("INFO Listener mailer has found no other node");
    }

    @Test
    void beginsAtOnceOnTheOnlyNode() {
        enter(Phase.STANDALONE, false);
        start(Duration.ofSeconds(30));
        runUntil(Duration.ofMinutes(2));

        assertThat(begun).containsExactly(0L);
        assertThat(log()).isEmpty();
    }

    @Test
    void doesNotBeginInTheMiddleOfTheCopy() {
        enter(Phase.JOINING, true);
        start(Duration.ofSeconds(30));
        runUntil(Duration.ofMinutes(2));
        assertThat(begun).isEmpty();
        enter(Phase.STALE, false);
        runUntil(Duration.ofMinutes(3));
        assertThat(begun).hasSize(1);
    }
}
