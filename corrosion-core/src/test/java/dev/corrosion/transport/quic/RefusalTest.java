package dev.corrosion.transport.quic;

import static dev.corrosion.transport.quic.QuicTransportTest.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.InsecureClusterException;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payloads;
import dev.corrosion.feature.Software;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.identity.ClusterAuthority;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.network.AdvertisedHost;
import dev.corrosion.transport.quic.handshake.HelloFrame;
import dev.corrosion.transport.quic.handshake.QuicContexts;
import dev.corrosion.transport.quic.handshake.TlsAlert;
import dev.corrosion.transport.quic.socket.ErrorCode;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.quic.QuicClosedChannelException;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RefusalTest {

    private static final ClusterAuthority ONE = ClusterAuthority.fromSecret("a secret that is only used in tests");
    private static final ClusterAuthority TWO = ClusterAuthority.fromSecret("the secret of another cluster");

    @Test
    void acceptsNodeWithSameSecret() {
        try (TestNode a = TestNode.open(ONE, UnaryOperator.identity());
                TestNode b = TestNode.open(
                        ClusterAuthority.fromSecret("a secret that is only used in tests"), UnaryOperator.identity())) {
            a.transport().sendFrame(b.address(), Payloads.raw(numbered(1, 8)));
            await().until(() -> b.listener().frames.size() == 1);
            assertThat(a.listener().refusals).isEmpty();
        }
    }

    @Test
    void refusesNodeWithOtherSecretAndReportsOnBothSides() {
        try (TestNode a = TestNode.open(ONE, UnaryOperator.identity());
                TestNode b = TestNode.open(TWO, UnaryOperator.identity())) {
            a.transport().sendFrame(b.address(), Payloads.raw(numbered(1, 8)));
            await().until(() ->
                    !a.listener().refusals.isEmpty() && !b.listener().refusals.isEmpty());
            assertThat(a.listener().refusals.get(0))
                    .startsWith("Refused the node at 127.0.0.1:" + b.address().getPort())
                    .contains("was not issued from this cluster's secret (corrosion.security.secret)");
            assertThat(b.listener().refusals.get(0))
                    .startsWith("Refused by the node connecting from 127.0.0.1:")
                    .contains("check that corrosion.security.secret is the same on both nodes");
            await().until(() -> a.listener().shed.size() == 1);
            assertThat(b.listener().frames).isEmpty();
            assertThat(a.stats().connectionsOpened() + b.stats().connectionsOpened())
                    .isZero();
        }
    }

    @Test
    void reportsRepeatedRefusalOnce() {
        try (TestNode a = TestNode.open(ONE, UnaryOperator.identity());
                TestNode b = TestNode.open(TWO, UnaryOperator.identity())) {
            await().until(() -> {
                b.transport().sendFrame(a.address(), Payloads.raw(numbered(1, 8)));
                return b.listener().shed.size() >= 5;
            });
            assertThat(b.listener().refusals).hasSize(1);
        }
    }

    @Test
    void reportsMissingSecretOfDevelopmentNode() {
        try (TestNode a = TestNode.open();
                TestNode b = TestNode.open(ONE, UnaryOperator.identity())) {
            a.transport().sendFrame(b.address(), Payloads.raw(numbered(1, 8)));
            await().until(() ->
                    !a.listener().refusals.isEmpty() && !b.listener().refusals.isEmpty());
            assertThat(a.listener().refusals.get(0)).contains("this node has no corrosion.security.secret");
        }
    }

    @Test
    void refusesClientWithForeignCertificate() throws Exception {
        NodeIdentity stranger = TWO.issue(new ActorId(UUID.randomUUID()), Instant.now(), List.of());
        try (TestNode b = TestNode.open(ONE, UnaryOperator.identity());
                RawClient client = new RawClient(b.address(), stranger, QuicContexts.PROTOCOL)) {
            QuicConnectionCloseEvent closed = client.closed.get(2, TimeUnit.MINUTES);
            await().until(() -> !b.listener().refusals.isEmpty());
            assertThat(b.listener().refusals.get(0)).contains("was not issued from this cluster's secret");
            assertThat(TlsAlert.explain(TlsAlert.of(closed.error()))).contains("corrosion.security.secret");
        }
    }

    @Test
    void refusesClientWithoutCertificate() throws Exception {
        try (TestNode b = TestNode.open(ONE, UnaryOperator.identity());
                RawClient client = new RawClient(b.address(), null, QuicContexts.PROTOCOL)) {
            QuicConnectionCloseEvent closed = client.closed.get(2, TimeUnit.MINUTES);
            await().until(() -> !b.listener().refusals.isEmpty());
            assertThat(b.listener().refusals.get(0)).contains("it has not sent a certificate");
            assertThat(TlsAlert.explain(TlsAlert.of(closed.error()))).contains("certificate_required");
        }
    }

    @Tag("medium")
    @Test
    void refusesClientWithOtherProtocol() {
        NodeIdentity member = ONE.issue(new ActorId(UUID.randomUUID()), Instant.now(), List.of());
        try (TestNode b = TestNode.open(ONE, UnaryOperator.identity())) {
            assertThatThrownBy(() -> new RawClient(b.address(), member, "something-else/1"))
                    .hasCauseInstanceOf(QuicClosedChannelException.class);
            await().until(() -> !b.listener().refusals.isEmpty());
            assertThat(b.listener().refusals.get(0)).contains("it does not support the protocol corrosion/1");
        }
    }

    @Test
    void refusesGreetingWithOtherActorThanCertificate() {
        ActorId other = new ActorId(UUID.randomUUID());
        ActorId self = new ActorId(UUID.randomUUID());
        try (TestNode a = TestNode.open(
                        self,
                        TestNode.DEVELOPMENT,
                        UnaryOperator.identity(),
                        hello -> new HelloFrame(
                                other, hello.instance(), hello.address(), "", Software.current(), false));
                TestNode b = TestNode.open()) {
            a.transport().sendFrame(b.address(), Payloads.raw(numbered(1, 8)));
            await().until(() ->
                    !a.listener().refusals.isEmpty() && !b.listener().refusals.isEmpty());
            String reason = "the greeting names actor " + other + ", but the certificate " + self;
            assertThat(b.listener().refusals.get(0))
                    .startsWith("Refused the node connecting from")
                    .contains(reason);
            assertThat(a.listener().refusals.get(0))
                    .startsWith("Refused by the node at")
                    .contains(reason);
            assertThat(b.listener().frames).isEmpty();
        }
    }

    @Test
    void refusesNodeOfOtherCluster() {
        try (TestNode a = TestNode.open(ONE, options -> options.withCluster("blue"));
                TestNode b = TestNode.open(ONE, options -> options.withCluster("green"))) {
            a.transport().sendFrame(b.address(), Payloads.raw(numbered(1, 8)));
            await().until(() ->
                    !a.listener().refusals.isEmpty() && !b.listener().refusals.isEmpty());
            assertThat(a.listener().refusals.get(0)).contains("blue", "green", "corrosion.cluster.id");
            assertThat(b.listener().refusals.get(0)).contains("blue", "green", "corrosion.cluster.id");
            assertThat(b.listener().frames).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusesNodeThatIsTooOldWhicheverConnects(boolean oldConnects) {
        Set<Feature> features = new HashSet<>(Software.OLDEST.features());
        features.remove(new Feature(21));
        try (TestNode old = TestNode.open(options -> options.withSoftware(new Software("0.0.1", features)));
                TestNode node = TestNode.open()) {
            (oldConnects ? old : node)
                    .transport()
                    .sendFrame((oldConnects ? node : old).address(), Payloads.raw(numbered(1, 8)));
            await().until(() -> !old.listener().refusals.isEmpty()
                    && !node.listener().refusals.isEmpty());
            assertThat(List.of(old, node))
                    .allSatisfy(side -> assertThat(side.listener().refusals.get(0))
                            .contains(":" + old.address().getPort() + " runs a release of Corrosion before ea968285")
                            .contains("Upgrade that node to ea968285 first, or stop the whole cluster")
                            .endsWith("upgrading.md)"));
            assertThat(node.listener().frames).isEmpty();
            assertThat(node.transport().hasLink(old.address())).isFalse();
        }
    }

    @Test
    void acceptsNodeWithSameActorId() {
        ActorId same = new ActorId(UUID.randomUUID());
        try (TestNode a =
                        TestNode.open(same, TestNode.DEVELOPMENT, UnaryOperator.identity(), UnaryOperator.identity());
                TestNode b =
                        TestNode.open(same, TestNode.DEVELOPMENT, UnaryOperator.identity(), UnaryOperator.identity())) {
            a.transport().sendFrame(b.address(), Payloads.raw(numbered(1, 8)));
            await().until(() -> !b.listener().frames.isEmpty());
            assertThat(a.listener().refusals).isEmpty();
            assertThat(b.listener().refusals).isEmpty();
        }
    }

    @Test
    void closesLinkOnTooLargeFrame() throws Exception {
        ActorId actor = new ActorId(UUID.randomUUID());
        NodeIdentity identity = TestNode.DEVELOPMENT.issue(actor, Instant.now(), List.of());
        byte[] hello = new HelloFrame(
                        actor,
                        1,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 9),
                        "",
                        Software.current(),
                        false)
                .encode();
        try (TestNode b = TestNode.open();
                RawClient client = new RawClient(b.address(), identity, QuicContexts.PROTOCOL)) {
            client.write(
                    Unpooled.buffer().writeInt(hello.length).writeBytes(hello).writeInt(Transport.MAX_FRAME_BYTES + 1));
            QuicConnectionCloseEvent closed = client.closed.get(2, TimeUnit.MINUTES);
            assertThat(closed.isApplicationClose()).isTrue();
            assertThat(closed.error()).isEqualTo(ErrorCode.PROTOCOL.code());
            await().until(() -> b.stats().connections() == 0);
        }
    }

    @Test
    void closesLinkOnTooLargeGreeting() throws Exception {
        NodeIdentity identity = TestNode.DEVELOPMENT.issue(new ActorId(UUID.randomUUID()), Instant.now(), List.of());
        try (TestNode b = TestNode.open();
                RawClient client = new RawClient(b.address(), identity, QuicContexts.PROTOCOL)) {
            client.write(Unpooled.buffer().writeInt(QuicLink.MAX_HELLO_BYTES + 1));
            assertThat(client.closed.get(2, TimeUnit.MINUTES).error()).isEqualTo(ErrorCode.PROTOCOL.code());
        }
    }

    @Test
    void closesLinkWithoutGreeting() throws Exception {
        NodeIdentity identity = TestNode.DEVELOPMENT.issue(new ActorId(UUID.randomUUID()), Instant.now(), List.of());
        try (TestNode b = TestNode.open(options -> options.withTimeouts(TestNode.NEVER_IDLE, Duration.ofMillis(300)));
                RawClient client = new RawClient(b.address(), identity, QuicContexts.PROTOCOL)) {
            assertThat(client.closed.get(2, TimeUnit.MINUTES).error()).isEqualTo(ErrorCode.TIMEOUT.code());
        }
    }

    @Test
    void restrictsDevelopmentIdentityToLoopback() {
        NodeIdentity identity = TestNode.DEVELOPMENT.issue(new ActorId(UUID.randomUUID()), Instant.now(), List.of());
        QuicOptions everywhere = new TestOptions(new InetSocketAddress(0), identity).build();
        assertThatThrownBy(() -> QuicTransport.open(everywhere))
                .isInstanceOf(InsecureClusterException.class)
                .hasMessageContaining("corrosion.security.secret");
        assertThatThrownBy(() -> TestNode.open(options -> options.withAdvertisedHost(AdvertisedHost.of("192.0.2.1"))))
                .isInstanceOf(InsecureClusterException.class);

        try (TestNode a = TestNode.open()) {
            InetSocketAddress elsewhere = new InetSocketAddress(address(192, 0, 2, 1), 8787);
            a.transport().sendFrame(elsewhere, Payloads.raw(numbered(1, 8)));
            await().until(() -> a.listener().shed.contains(elsewhere));
            assertThat(a.listener().refusals.get(0)).contains("set corrosion.security.secret on all nodes");
            assertThat(a.stats().handshakesFailed()).isZero();
        }
    }

    private static InetAddress address(int... parts) {
        ByteBuffer bytes = ByteBuffer.allocate(parts.length);
        for (int part : parts) {
            bytes.put((byte) part);
        }
        try {
            return InetAddress.getByAddress(bytes.array());
        } catch (java.net.UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
