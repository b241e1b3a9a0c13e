package dev.corrosion.transport.quic;

import static dev.corrosion.transport.quic.QuicTransportTest.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.feature.Payloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LostPeerTest {

    private static TestOptions shortTimeout(TestOptions options) {
        return options.withTimeouts(TestNode.NEVER_IDLE, Duration.ofMillis(500));
    }

    @Test
    @Tag("medium")
    void detectsLostPeerBeforeIdleTimeout() throws Exception {
        try (TestNode b = TestNode.open();
                Relay relay = new Relay(b.address());
                TestNode a = TestNode.open(LostPeerTest::shortTimeout)) {
            await().until(
                            () -> { // the first handshake of a busy JVM can outlast the short timeout
                                a.transport().sendFrame(relay.address(), Payloads.raw(numbered(0, 8)));
                                return !b.listener().frames.isEmpty();
                            });
            relay.interrupted = true;
            a.transport().sendFrame(relay.address(), Payloads.raw(numbered(1, 8)));
            await().until(() -> a.stats().connections() == 0);
            assertThat(a.listener().silent).isNotEmpty();
            relay.interrupted = false;
            await().until(() -> {
                a.transport().sendFrame(relay.address(), Payloads.raw(numbered(2, 8)));
                return QuicTransportTest.numbers(b).contains(2);
            });
        }
    }

    @Test
    @Tag("medium")
    void closesAfterPauseWhileHandshakeIsUnconfirmed() throws Exception {
        try (TestNode b = TestNode.open();
                Relay relay = new Relay(b.address());
                TestNode a = TestNode.open()) {
            relay.interruptsAfterHandshake = true;
            a.transport().sendFrame(relay.address(), Payloads.raw(numbered(0, 8)));
            await().until(() -> relay.interrupted);

            // The thread stalls, as in a garbage collection, until a retransmission is overdue: 1 s at first.
            a.transport().thread().execute(() -> {
                long end = System.nanoTime() + Duration.ofMillis(1500).toNanos();
                while (System.nanoTime() - end < 0) {
                    LockSupport.parkNanos(end - System.nanoTime());
                }
                a.transport().close();
            });
            await().until(a.transport().thread()::isTerminated);
            assertThat(a.stats().handshakesFailed()).isEqualTo(1);
        }
    }

    @Tag("medium")
    @Test
    void keepsIdleLinkOpen() {
        try (TestNode a = TestNode.open(LostPeerTest::shortTimeout);
                TestNode b = TestNode.open(LostPeerTest::shortTimeout)) {
            a.transport().sendFrame(b.address(), Payloads.raw(numbered(0, 8)));
            await().until(() -> b.listener().frames.size() == 1);
            await().during(Duration.ofSeconds(3))
                    .until(() -> a.stats().connections() == 1 && b.stats().connections() == 1);
        }
    }

    @Test
    void usesOneLinkForTwoAddressesOfPeer() throws Exception {
        try (TestNode b = TestNode.open();
                Relay relay = new Relay(b.address());
                TestNode a = TestNode.open()) { // closed first, while its peer can still answer
            a.transport().sendFrame(relay.address(), Payloads.raw(numbered(0, 8)));
            await().until(() -> b.listener().frames.size() == 1);
            a.transport().sendFrame(b.address(), Payloads.raw(numbered(1, 8)));
            a.transport().sendFrame(relay.address(), Payloads.raw(numbered(2, 8)));
            await().until(() -> b.listener().frames.size() == 3);
            assertThat(QuicTransportTest.numbers(b)).containsExactly(0, 1, 2);
            assertThat(a.stats().connectionsOpened()).isEqualTo(1);
        }
    }

    @Tag("medium")
    @Test
    void acceptsManySimultaneousConnections() {
        List<TestNode> nodes = new ArrayList<>();
        try (TestNode hub = TestNode.open()) {
            int count = LinkTable.BUSY_HANDSHAKES + 20;
            for (int i = 0; i < count; i++) {
                nodes.add(TestNode.open());
            }
            nodes.forEach(node -> node.transport().sendFrame(hub.address(), Payloads.raw(numbered(0, 8))));
            await().until(() -> hub.listener().frames.size() == count);
        } finally {
            nodes.forEach(TestNode::close);
        }
    }
}
