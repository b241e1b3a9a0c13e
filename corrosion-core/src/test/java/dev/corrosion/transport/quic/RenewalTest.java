package dev.corrosion.transport.quic;

import static dev.corrosion.transport.quic.QuicTransportTest.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Payloads;
import dev.corrosion.feature.Software;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.identity.CertificateFacts;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.identity.Revocations;
import dev.corrosion.transport.quic.handshake.HelloFrame;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replaces the identity of a transport while links are in use. */
class RenewalTest {

    private static final int FRAMES = 3_000;

    private static NodeIdentity newIdentity(TestNode node) {
        return TestNode.DEVELOPMENT.issue(node.actorId(), Instant.now(), List.of());
    }

    private static String ownFingerprint(TestNode node) {
        return CertificateFacts.fingerprint(
                node.transport().identity().orElseThrow().certificate());
    }

    private static String seenFingerprint(TestNode by, TestNode of) {
        var seen = by.transport().peerCertificates().get(of.actorId());
        return seen == null ? "" : seen.fingerprint();
    }

    @Test
    void losesNoFramesWhileLinksAreReplaced() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            NodeIdentity next = newIdentity(a);
            for (int i = 0; i < FRAMES; i++) {
                a.transport().sendFrame(b.address(), Payloads.raw(numbered(i, 100)));
                b.transport().sendFrame(a.address(), Payloads.raw(numbered(i, 100)));
                if (i == FRAMES / 3) {
                    await().until(() -> !b.listener().frames.isEmpty());
                    a.transport().renew(next);
                }
                if (i == FRAMES / 2) {
                    b.transport().renew(newIdentity(b));
                }
                if (i % 100 == 0) {
                    int sent = i;
                    await().until(() -> b.listener().frames.size() > sent - 500);
                }
            }
            // The replacement begins after a pause, and frames keep flowing until it has happened.
            AtomicInteger total = new AtomicInteger(FRAMES);
            await().until(() -> {
                boolean replaced = seenFingerprint(b, a).equals(CertificateFacts.fingerprint(next.certificate()));
                for (int i = 0; i < 100; i++) {
                    Payload frame = Payloads.raw(numbered(total.getAndIncrement(), 100));
                    a.transport().sendFrame(b.address(), frame);
                    b.transport().sendFrame(a.address(), frame);
                }
                return replaced;
            });
            await().untilAsserted(() -> {
                assertThat(numbers(a)).hasSize(total.get());
                assertThat(numbers(b)).hasSize(total.get());
            });
            assertThat(a.listener().shed).isEmpty();
            assertThat(b.listener().shed).isEmpty();
            // Replaced links are closed long before the idle timeout.
            await().until(() -> a.stats().connections() <= 2 && b.stats().connections() <= 2);
        }
    }

    @Tag("medium")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacesLinkWhoseHandshakeEndsAfterRenewal(boolean bothRenew) throws Exception {
        try (TestNode b = TestNode.open();
                Relay relay = new Relay(b.address());
                TestNode a = TestNode.open()) {
            relay.delayAnswers();
            a.transport().sendFrame(relay.address(), Payloads.raw(numbered(0, 8)));
            await().until(relay::hasDelayedAnswer);
            b.transport().renew(newIdentity(b));
            if (bothRenew) {
                a.transport().renew(newIdentity(a));
            }
            b.transport().sendFrame(a.address(), Payloads.raw(numbered(1, 8)));
            await().until(() -> a.listener().frames.size() == 1);
            awaitRenewalStep(a);
            awaitRenewalStep(b);

            relay.resume();
            await().until(() -> a.stats().connectionsOpened() == 2 && b.stats().connectionsOpened() == 2);
            await().until(() -> a.stats().connections() == 1 && b.stats().connections() == 1);
            assertThat(seenFingerprint(a, b)).isEqualTo(ownFingerprint(b));
            assertThat(seenFingerprint(b, a)).isEqualTo(ownFingerprint(a));
            assertThat(numbers(b)).containsExactly(0);
        }
    }

    /** Waits until the node has looked for links to replace. Its timers run in the order in which they are due. */
    private static void awaitRenewalStep(TestNode node) throws Exception {
        node.transport()
                .thread()
                .schedule(() -> {}, 3L * LinkRenewer.PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                .get();
    }

    @Test
    void keepsCertificateOfOpenLinkWhenPreviousOneIsRefused() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open();
                TestNode previous =
                        TestNode.open(b.actorId(), TestNode.DEVELOPMENT, options -> options, hello -> hello)) {
            b.transport().sendFrame(a.address(), Payloads.raw(numbered(0, 8)));
            await().until(() -> a.listener().frames.size() == 1);
            a.transport().revoke(Revocations.parse(List.of(ownFingerprint(previous))));
            previous.transport().sendFrame(a.address(), Payloads.raw(numbered(1, 8)));
            await().until(() -> !a.listener().refusals.isEmpty());
            assertThat(seenFingerprint(a, b)).isEqualTo(ownFingerprint(b));
        }
    }

    private static Set<Integer> numbers(TestNode node) {
        Set<Integer> numbers = new HashSet<>();
        node.listener()
                .frames
                .forEach(frame -> numbers.add(ByteBuffer.wrap(frame.payload()).getInt()));
        return numbers;
    }

    @Tag("medium")
    @Test
    void completesExchangeOnOldLink() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            CompletableFuture<ExchangeResponder> answering = new CompletableFuture<>();
            b.listener().answer = (request, responder) -> {
                responder.send(numbered(0, 8));
                answering.complete(responder);
            };
            Answers answers = new Answers();
            a.transport().exchange(b.address(), Payloads.raw(numbered(0, 8)), answers);
            await().until(() -> answers.frames.size() == 1);
            NodeIdentity next = newIdentity(b);
            b.transport().renew(next);
            await().until(() -> seenFingerprint(a, b).equals(CertificateFacts.fingerprint(next.certificate())));
            // Longer than a replaced link stays open without an exchange.
            await().during(Duration.ofSeconds(2))
                    .until(() -> !answers.ended.isDone() && a.stats().connections() == 2);
            for (int i = 1; i < 10; i++) {
                answering.join().send(numbered(i, 8));
            }
            answering.join().end();
            assertThat(answers.ended).succeedsWithin(Duration.ofMinutes(2));
            assertThat(answers.frames).hasSize(10);
            await().until(() -> a.stats().connections() == 1 && b.stats().connections() == 1);
        }
    }

    @Tag("long")
    @Test
    void keepsLinkThatOnlyPeerCanReplaceUntilAttemptsFail() throws Exception {
        InetSocketAddress closedPort;
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            closedPort = (InetSocketAddress) taken.getLocalSocketAddress();
        }
        try (TestNode a = TestNode.open(options -> options.withTimeouts(TestNode.NEVER_IDLE, Duration.ofSeconds(1)));
                TestNode b = TestNode.open(
                        new ActorId(UUID.randomUUID()),
                        TestNode.DEVELOPMENT,
                        options -> options,
                        hello -> new HelloFrame(
                                hello.actorId(),
                                hello.instance(),
                                closedPort,
                                hello.cluster(),
                                Software.current(),
                                false))) {
            b.transport().sendFrame(a.address(), Payloads.raw(numbered(0, 8)));
            await().until(() -> a.listener().frames.size() == 1);
            String before = seenFingerprint(b, a);
            NodeIdentity next = newIdentity(a);
            a.transport().renew(next);

            // Both directions still use the old link.
            a.transport().sendFrame(closedPort, Payloads.raw(numbered(1, 8)));
            b.transport().sendFrame(a.address(), Payloads.raw(numbered(2, 8)));
            await().until(() -> b.listener().frames.size() == 1);
            await().until(() -> a.listener().frames.size() == 2);
            assertThat(seenFingerprint(b, a)).isEqualTo(before);

            await().until(() -> a.stats().connections() == 0);
            assertThat(a.stats().handshakesFailed()).isEqualTo(LinkRenewer.MAX_ATTEMPTS);
            b.transport().sendFrame(a.address(), Payloads.raw(numbered(3, 8)));
            await().until(() -> a.listener().frames.size() == 3);
            assertThat(seenFingerprint(b, a)).isEqualTo(CertificateFacts.fingerprint(next.certificate()));
            a.transport().sendFrame(closedPort, Payloads.raw(numbered(4, 8)));
            await().until(() -> b.listener().frames.size() == 2);
        }
    }

    @Test
    void closesLinkOfRevokedPeerWithReason() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open()) {
            a.transport().sendFrame(b.address(), Payloads.raw(numbered(1, 8)));
            await().until(() -> b.listener().frames.size() == 1);
            a.transport().revoke(Revocations.parse(List.of(b.actorId().toString())));
            await().until(() -> a.stats().connections() == 0 && b.stats().connections() == 0);
            assertThat(b.listener().refusals)
                    .anyMatch(reason -> reason.contains("actor " + b.actorId() + " has been revoked"));
            b.transport().sendFrame(a.address(), Payloads.raw(numbered(2, 8)));
            await().until(() -> !b.listener().shed.isEmpty());
            assertThat(a.listener().frames).isEmpty();
        }
    }

    private static final class Answers implements ExchangeHandler {

        final List<byte[]> frames = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> ended = new CompletableFuture<>();

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            frames.add(frame);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void onEnd() {
            ended.complete(null);
        }

        @Override
        public void onFailure(Throwable cause) {
            ended.completeExceptionally(cause);
        }
    }
}
