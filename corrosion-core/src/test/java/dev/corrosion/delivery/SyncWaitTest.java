package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests what an instance says that waits for the data of other nodes, with a clock of its own. */
class SyncWaitTest {

    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private record Task(long at, Runnable run) {}

    private final Logger logger = (Logger) LoggerFactory.getLogger(SharedDelivery.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::at));
    private final List<Long> begun = new ArrayList<>();
    private List<Member> members = List.of();
    private boolean isSynced;
    private boolean isCopying;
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

    private NodeStatus status() {
        NodeActivity none = NodeActivity.NONE;
        return new NodeStatus(
                new ActorId(new UUID(1, 1)),
                "self",
                ADDRESS,
                Instant.EPOCH,
                Path.of("corrosion.db"),
                0,
                "development",
                members,
                List.of(),
                Map.of(),
                List.of(),
                Map.of(),
                List.of(),
                List.of(),
                List.of(),
                new NodeActivity(
                        new NodeActivity.Sync(0, 0, none.sync().last(), isSynced, isCopying, Optional.empty()),
                        none.storage(),
                        List.of(),
                        List.of(),
                        Map.of(),
                        0,
                        List.of(),
                        Map.of()),
                NodeStatus.Certificates.NONE);
    }

    private DeliveryNode node() {
        return (DeliveryNode) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DeliveryNode.class}, (proxy, method, arguments) -> {
                    switch (method.getName()) {
                        case "nanos" -> {
                            return now;
                        }
                        case "status" -> {
                            return CompletableFuture.completedFuture(status());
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
        members = List.of(
                new Member(new ActorId(new UUID(2, 2)), "other", ADDRESS, Member.State.ALIVE, 0, Instant.EPOCH));
        start(Duration.ofMinutes(5));
        runUntil(Duration.ofMinutes(1));
        assertThat(log()).singleElement().asString().startsWith("WARN Listener mailer has not received the data");

        isSynced = true;
        runUntil(Duration.ofMinutes(2));
        assertThat(begun).hasSize(1);
        assertThat(log()).hasSize(2).last().asString().startsWith("INFO Listener mailer begins");
    }

    @Test
    void beginsWithoutOtherNodesWhenTheTimeIsOver() {
        start(Duration.ofSeconds(30));
        runUntil(Duration.ofMinutes(2));

        assertThat(begun).containsExactly(Duration.ofSeconds(30).toNanos());
        assertThat(log()).singleElement().asString().startsWith("INFO Listener mailer has found no other node");
    }

    @Test
    void doesNotBeginInTheMiddleOfTheCopy() {
        isCopying = true;
        start(Duration.ofSeconds(30));
        runUntil(Duration.ofMinutes(2));
        assertThat(begun).isEmpty();
        isCopying = false;
        runUntil(Duration.ofMinutes(3));
        assertThat(begun).hasSize(1);
    }
}
