package dev.corrosion.transport.quic;

import static dev.corrosion.transport.quic.QuicTransportTest.bytes;
import static dev.corrosion.transport.quic.QuicTransportTest.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.feature.Payloads;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("medium")
class ExchangeTest {

    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    @Test
    void deliversManyFramesInOrder() {
        int count = 2_000;
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            b.listener().answer = (request, responder) -> {
                assertThat(request).isEqualTo(bytes("count"));
                sendAll(responder, 0, count, 10_000);
            };
            ResponseCollector requester = new ResponseCollector(() -> NOW);
            a.transport().exchange(b.address(), Payloads.raw(bytes("count")), requester);
            await().until(() -> requester.ends.get() == 1);
            assertThat(requester.numbers())
                    .isEqualTo(IntStream.range(0, count).boxed().toList());
            assertThat(requester.failures).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void reusesLinkForThousandsOfExchanges() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            b.listener().answer = (request, responder) -> {
                var unused = responder.send(request);
                responder.end();
            };
            int rounds = 3_000;
            for (int i = 0; i < rounds; i++) {
                ResponseCollector requester = new ResponseCollector(() -> NOW);
                a.transport().exchange(b.address(), Payloads.raw(numbered(i, 100)), requester);
                awaitWithFastPolling(() -> requester.ends.get() + requester.failures.size() == 1);
                assertThat(requester.failures).isEmpty();
            }
            assertThat(a.stats().connectionsOpened()).isEqualTo(1);
        }
    }

    @Test
    void slowsResponderForSlowRequester() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            AtomicInteger sent = new AtomicInteger();
            b.listener().answer = (request, responder) -> sendCounting(responder, sent, 400, 100_000);
            CompletableFuture<Void> gate = new CompletableFuture<>();
            ResponseCollector requester = new ResponseCollector(() -> gate);
            a.transport().exchange(b.address(), Payloads.raw(bytes("all")), requester);
            await().until(() -> requester.frames.size() == 1);
            await().during(Duration.ofMillis(500)).until(() -> requester.frames.size() == 1 && sent.get() < 200);

            gate.complete(null);
            await().until(() -> requester.ends.get() == 1);
            assertThat(requester.frames).hasSize(400);
        }
    }

    @Test
    void reportsFailureAfterSentFrames() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            b.listener().answer = (request, responder) -> {
                var unused = responder.send(numbered(0, 100));
                responder.fail();
            };
            ResponseCollector requester = new ResponseCollector(() -> NOW);
            a.transport().exchange(b.address(), Payloads.raw(bytes("?")), requester);
            await().until(() -> requester.failures.size() == 1);
            assertThat(requester.numbers()).containsExactly(0);
            assertThat(requester.ends).hasValue(0);
        }
    }

    @Test
    void abortsInsteadOfLosingFramesIfResponderDoesNotWait() {
        var tight = new QuicOptions.Limits(1 << 20, 1 << 20, 8, TestNode.PATIENCE);
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open(options -> options.withLimits(tight))) {
            b.listener().answer = (request, responder) -> {
                for (int i = 0; i < 100; i++) {
                    var unused = responder.send(numbered(i, 200_000));
                }
                responder.end();
            };
            ResponseCollector requester = new ResponseCollector(() -> NOW);
            a.transport().exchange(b.address(), Payloads.raw(bytes("?")), requester);
            await().until(() -> requester.failures.size() == 1);
            assertThat(requester.ends).hasValue(0);
            assertThat(requester.numbers())
                    .isEqualTo(
                            IntStream.range(0, requester.frames.size()).boxed().toList());
        }
    }

    @Test
    void reportsFailureIfListenerThrows() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            b.listener().answer = (request, responder) -> {
                throw new IllegalStateException("no answer");
            };
            ResponseCollector requester = new ResponseCollector(() -> NOW);
            a.transport().exchange(b.address(), Payloads.raw(bytes("?")), requester);
            await().until(() -> requester.failures.size() == 1);
        }
    }

    @RepeatedTest(5)
    void abortsOnBothSidesIfHandlerFails() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            CompletableFuture<Throwable> failed = new CompletableFuture<>();
            b.listener().answer = (request, responder) -> sendUntilFailure(responder, failed);
            ResponseCollector requester =
                    new ResponseCollector(() -> CompletableFuture.failedFuture(new IllegalStateException("enough")));
            a.transport().exchange(b.address(), Payloads.raw(bytes("?")), requester);
            await().until(() -> requester.failures.size() == 1 && failed.isDone());
            assertThat(requester.failures.get(0)).hasMessage("enough");
            assertThat(requester.frames).hasSize(1);
        }
    }

    @Test
    void reportsFailureOnceIfPeerCloses() {
        try (TestNode a = TestNode.open()) {
            TestNode b = TestNode.open();
            b.listener().answer = (request, responder) -> {
                var unused = responder.send(numbered(0, 100));
            };
            ResponseCollector requester = new ResponseCollector(() -> NOW);
            a.transport().exchange(b.address(), Payloads.raw(bytes("?")), requester);
            await().until(() -> requester.frames.size() == 1);
            b.close();
            await().until(() -> requester.failures.size() == 1);
            await().during(Duration.ofMillis(100))
                    .until(() -> requester.failures.size() == 1 && requester.ends.get() == 0);
        }
    }

    @Test
    void timesOutWithoutProgress() {
        var shortTimeout = new QuicOptions.Limits(8 << 20, 1 << 20, 8, Duration.ofMillis(300));
        try (TestNode a = TestNode.open(options -> options.withLimits(shortTimeout));
                TestNode b = TestNode.open()) {
            b.listener().answer = (request, responder) -> {};
            ResponseCollector requester = new ResponseCollector(() -> NOW);
            a.transport().exchange(b.address(), Payloads.raw(bytes("?")), requester);
            await().until(() -> requester.failures.size() == 1);
            assertThat(requester.failures.get(0)).hasMessageContaining("no progress");
        }
    }

    @Test
    void rejectsExchangesBeyondLimit() {
        var few = new QuicOptions.Limits(8 << 20, 1 << 20, 4, TestNode.PATIENCE);
        try (TestNode a = TestNode.open(options -> options.withLimits(few));
                TestNode b = TestNode.open()) {
            List<ExchangeResponder> open = new CopyOnWriteArrayList<>();
            b.listener().answer = (request, responder) -> open.add(responder);
            List<ResponseCollector> requesters = IntStream.range(0, 6)
                    .mapToObj(i -> new ResponseCollector(() -> NOW))
                    .toList();
            requesters.forEach(requester -> a.transport().exchange(b.address(), Payloads.raw(bytes("?")), requester));
            await().until(() -> open.size() == 4
                    && requesters.stream()
                                    .filter(requester -> requester.failures.size() == 1)
                                    .count()
                            == 2);
            open.forEach(ExchangeResponder::end);
            await().until(() -> requesters.stream()
                            .filter(requester -> requester.ends.get() == 1)
                            .count()
                    == 4);
        }
    }

    @Test
    void replacesLinkAfterManyAbortedExchanges() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            b.listener().answer = (request, responder) -> {
                var unused = responder.send(request);
            };
            int rounds = ExchangeStreams.MAX_RESETS + 20;
            for (int i = 0; i < rounds; i++) {
                ResponseCollector requester = new ResponseCollector(
                        () -> CompletableFuture.failedFuture(new IllegalStateException("enough")));
                a.transport().exchange(b.address(), Payloads.raw(numbered(i, 100)), requester);
                a.transport().sendFrame(b.address(), Payloads.raw(numbered(i, 100)));
                awaitWithFastPolling(() -> requester.failures.size() == 1);
            }
            await().until(() -> a.stats().connectionsOpened() == 2 && a.stats().connections() == 1);
            await().until(() -> b.listener().frames.size() == rounds);
            assertThat(a.stats().shed()).isZero();
        }
    }

    private static void awaitWithFastPolling(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofNanos(100_000))
                .until(condition);
    }

    private static void sendAll(ExchangeResponder responder, int next, int count, int size) {
        if (next == count) {
            responder.end();
            return;
        }
        var unused = responder.send(numbered(next, size)).thenRunAsync(() -> sendAll(responder, next + 1, count, size));
    }

    private static void sendCounting(ExchangeResponder responder, AtomicInteger sent, int count, int size) {
        if (sent.get() == count) {
            responder.end();
            return;
        }
        var unused = responder.send(numbered(sent.get(), size)).thenRunAsync(() -> {
            sent.incrementAndGet();
            sendCounting(responder, sent, count, size);
        });
    }

    private static void sendUntilFailure(ExchangeResponder responder, CompletableFuture<Throwable> failed) {
        var unused = responder.send(numbered(0, 100_000)).whenCompleteAsync((ok, failure) -> {
            if (failure == null) {
                sendUntilFailure(responder, failed);
            } else {
                failed.complete(failure);
            }
        });
    }

    /** Collects the response of an exchange. */
    private static final class ResponseCollector implements ExchangeHandler {

        final List<byte[]> frames = new CopyOnWriteArrayList<>();
        final AtomicInteger ends = new AtomicInteger();
        final List<Throwable> failures = new CopyOnWriteArrayList<>();
        private final Supplier<CompletionStage<?>> ready;

        ResponseCollector(Supplier<CompletionStage<?>> ready) {
            this.ready = ready;
        }

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            frames.add(frame);
            return ready.get();
        }

        @Override
        public void onEnd() {
            ends.incrementAndGet();
        }

        @Override
        public void onFailure(Throwable cause) {
            failures.add(cause);
        }

        List<Integer> numbers() {
            List<Integer> numbers = new ArrayList<>();
            frames.forEach(frame -> numbers.add(ByteBuffer.wrap(frame).getInt()));
            return numbers;
        }
    }
}
