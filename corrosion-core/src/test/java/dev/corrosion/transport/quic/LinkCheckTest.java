package dev.corrosion.transport.quic;

import static dev.corrosion.transport.quic.QuicTransportTest.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.feature.Payloads;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The timeouts of these nodes are longer than a test waits, so only a check can replace a link. */
class LinkCheckTest {

    private final TestNode server = TestNode.open();
    private final Relay relay = new Relay(server.address());
    private final TestNode client = TestNode.open();
    private final AtomicInteger numbers = new AtomicInteger();

    LinkCheckTest() throws InterruptedException {}

    @AfterEach
    void close() {
        client.close();
        relay.close();
        server.close();
    }

    @Test
    void survivesAChangeOfTheSourcePort() throws InterruptedException {
        awaitBothDirections(() -> {});

        relay.changeSourcePort();
        relay.dropAnswersOfConnections(); // the server sometimes follows a connection to its new port

        awaitBothDirections(this::checkAtClient);
        assertThat(client.stats().connectionsOpened()).isGreaterThan(1);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "client, true, true",
        "client, true, false",
        "client, false, true",
        "server, true, true",
        "server, true, false"
    })
    void eitherEndReplacesADeadLink(String checker, boolean dropsRequests, boolean dropsAnswers) {
        awaitBothDirections(() -> {});
        if (dropsRequests) {
            relay.dropRequestsOfConnections();
        }
        if (dropsAnswers) {
            relay.dropAnswersOfConnections();
        }

        await().until(() -> {
            if (checker.equals("client")) {
                checkAtClient();
            } else {
                server.transport().checkLink(client.address());
            }
            return client.stats().connectionsOpened() > 1;
        });

        await().until(() -> !client.listener().replaced.isEmpty()
                && !server.listener().replaced.isEmpty());
        awaitBothDirections(() -> {});
    }

    @Tag("long")
    @Test
    void beginsNoHandshakeWithAnUnreachablePeer() {
        awaitBothDirections(() -> {});
        relay.interrupted = true;
        checkAtClient();
        client.transport().probe(relay.address(), Duration.ofSeconds(2)).join();

        relay.interrupted = false;
        awaitBothDirections(() -> {});
        await().during(Duration.ofSeconds(2)).until(() -> server.stats().connectionsOpened() == 1);
    }

    @Tag("long")
    @Test
    void keepsALinkThatWorks() {
        awaitBothDirections(() -> {});
        await().during(Duration.ofSeconds(1)).until(() -> {
            checkAtClient();
            return client.stats().connectionsOpened() == 1;
        });
        assertThat(client.listener().replaced).isEmpty();
    }

    /** The server's congestion window is full and its retransmissions have backed off, so it cannot answer a ping for some seconds. */
    @Tag("long")
    @Test
    void exchangeSurvivesAShortOutage() {
        server.listener().answer = (request, responder) -> sendEndlessly(responder);
        AtomicInteger frames = new AtomicInteger();
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        exchange(frames, failures);
        await().until(() -> frames.get() > 10);

        relay.interrupted = true;
        await().during(Duration.ofMillis(4500)).until(failures::isEmpty);
        int before = frames.get();
        relay.interrupted = false;
        checkAtClient();

        await().until(() -> frames.get() > before + 100 || !failures.isEmpty());
        assertThat(failures).isEmpty();
    }

    /** The pace keeps the congestion window smaller than that of flow control. */
    private static void sendEndlessly(ExchangeResponder responder) {
        Executor later = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);
        var unused = responder.send(new byte[1 << 16]).thenRunAsync(() -> sendEndlessly(responder), later);
    }

    /** A link on a lossy path is checked again and again. */
    @Tag("medium")
    @Test
    void exchangeSurvivesAnyNumberOfChecks() {
        server.listener().answer = (request, responder) -> sendEndlessly(responder);
        AtomicInteger frames = new AtomicInteger();
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        exchange(frames, failures);
        await().until(() -> frames.get() > 0);

        for (int i = 0; i < ExchangeStreams.MAX_RESETS + 100; i++) {
            checkAtClient();
            client.transport().probe(relay.address(), Duration.ofSeconds(1)).join(); // sets the pace
        }

        int before = frames.get();
        await().until(() -> frames.get() > before + 3 || !failures.isEmpty());
        assertThat(failures).isEmpty();
    }

    private void exchange(AtomicInteger frames, List<Throwable> failures) {
        client.transport().exchange(relay.address(), Payloads.raw(new byte[8]), new ExchangeHandler() {
            @Override
            public CompletionStage<?> onFrame(byte[] frame) {
                frames.incrementAndGet();
                return CompletableFuture.completedFuture(true);
            }

            @Override
            public void onEnd() {}

            @Override
            public void onFailure(Throwable failure) {
                failures.add(failure);
            }
        });
    }

    private void checkAtClient() {
        client.transport().checkLink(relay.address());
    }

    /** Sends frames until one of them has arrived at each end. */
    private void awaitBothDirections(Runnable meanwhile) {
        int number = numbers.incrementAndGet();
        await().until(() -> {
            meanwhile.run();
            client.transport().sendFrame(relay.address(), Payloads.raw(numbered(number, 8)));
            return QuicTransportTest.numbers(server).contains(number);
        });
        await().until(() -> {
            meanwhile.run();
            server.transport().sendFrame(client.address(), Payloads.raw(numbered(number, 8)));
            return QuicTransportTest.numbers(client).contains(number);
        });
    }
}
