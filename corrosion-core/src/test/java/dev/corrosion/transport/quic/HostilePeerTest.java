package dev.corrosion.transport.quic;

import static dev.corrosion.transport.quic.QuicTransportTest.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Payloads;
import dev.corrosion.feature.Software;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.identity.ClusterAuthority;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.quic.handshake.HelloFrame;
import dev.corrosion.transport.quic.handshake.QuicContexts;
import dev.corrosion.transport.quic.socket.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients outside and inside the cluster that violate the protocol or send too much. The node must limit each of them
 * and answer another peer meanwhile.
 */
@SuppressWarnings("FutureReturnValueIgnored") // writes may fail
class HostilePeerTest {

    private static final ClusterAuthority CLUSTER = ClusterAuthority.fromSecret("a secret that is only used in tests");
    private static final ClusterAuthority STRANGERS = ClusterAuthority.fromSecret("the secret of another cluster");

    private static final int EXCHANGES = 2;
    private static final int MAX_INCOMING = 2 * EXCHANGES;
    private static final int STREAMS = EXCHANGES * QuicOptions.Limits.QUIC_STREAMS_PER_EXCHANGE;
    private static final Duration LONG_TIMEOUT = Duration.ofHours(1);
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    private static final byte[] REQUEST = {7};

    private TestNode node;
    private TestNode other;

    @BeforeEach
    void open() {
        open(LONG_TIMEOUT, TestNode.PATIENCE);
    }

    private void open(Duration exchangeTimeout, Duration connectTimeout) {
        var limits = new QuicOptions.Limits(8 << 20, 1 << 20, EXCHANGES, exchangeTimeout);
        node = TestNode.open(
                CLUSTER, options -> options.withLimits(limits).withTimeouts(TestNode.NEVER_IDLE, connectTimeout));
        other = TestNode.open(CLUSTER, options -> options);
        node.listener().answer = (request, responder) -> answer(responder);
        requireAnswered();
    }

    @AfterEach
    void close() {
        other.close();
        node.close();
    }

    @Test
    void ignoresInvalidPackets() throws Exception {
        Random random = new Random(42);
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < 20_000; i++) {
                byte[] packet = new byte[random.nextInt(1500)];
                random.nextBytes(packet);
                if (packet.length > 5 && i % 2 == 0) {
                    packet[0] |= (byte) 0xc0; // long header of a handshake packet, QUIC version 1
                    packet[1] = 0;
                    packet[2] = 0;
                    packet[3] = 0;
                    packet[4] = (byte) (i % 4 == 0 ? 1 : 0x6b);
                }
                socket.send(new DatagramPacket(packet, packet.length, node.address()));
                if (i % 5_000 == 0) {
                    requireAnswered();
                }
            }
        }
        requireAnswered();
        assertThat(node.stats().connectionsOpened()).isEqualTo(1);
        assertThat(node.listener().refusals).isEmpty();
    }

    @Test
    @Tag("long")
    void limitsIncompleteHandshakes() throws Exception {
        close();
        open(LONG_TIMEOUT, Duration.ofSeconds(2));
        int before = (int) node.stats().handshakesFailed();
        List<byte[]> firstPackets = firstPackets(200);
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            for (byte[] packet : firstPackets) {
                socket.send(new DatagramPacket(packet, packet.length, node.address()));
            }
            requireAnswered();
            try (TestNode newcomer = TestNode.open(CLUSTER, options -> options)) {
                newcomer.transport().sendFrame(node.address(), Payloads.raw(numbered(1, 8)));
                await().until(() -> node.listener().frames.size() == 1);
            }
            await().until(() -> node.stats().handshakesFailed() >= before + LinkTable.BUSY_HANDSHAKES);
        }
        // Handshakes without a proven address take no memory, so hardly more were kept than the number from which on a
        // proof is required.
        assertThat(node.stats().handshakesFailed()).isLessThanOrEqualTo(before + 2L * LinkTable.BUSY_HANDSHAKES);
        requireAnswered();
    }

    @Tag("long")
    @Test
    void refusesRepeatedConnectionsOfStrangers() throws Exception {
        NodeIdentity stranger = STRANGERS.issue(new ActorId(UUID.randomUUID()), Instant.now(), List.of());
        for (int i = 0; i < 30; i++) {
            try (RawClient client = new RawClient(node.address(), stranger, QuicContexts.PROTOCOL)) {
                client.closed.get(2, TimeUnit.MINUTES);
            }
        }
        assertThat(node.listener().refusals)
                .isNotEmpty()
                .hasSizeLessThanOrEqualTo(30)
                .allMatch(reason -> reason.contains("was not issued from this cluster's secret"));
        assertThat(node.stats().connectionsOpened()).isEqualTo(1);
        requireAnswered();
    }

    @Tag("long")
    @Test
    void limitsLinksPerMember() throws Exception {

        ActorId actor = new ActorId(UUID.randomUUID());
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < LinkTable.MAX_LINKS_PER_MEMBER + 2; i++) {
                clients.add(member(actor));
            }
            for (RawClient last : clients.subList(LinkTable.MAX_LINKS_PER_MEMBER, clients.size())) {
                assertThat(last.closed.get(2, TimeUnit.MINUTES).error()).isEqualTo(ErrorCode.BUSY.code());
            }
            assertThat(clients.subList(0, LinkTable.MAX_LINKS_PER_MEMBER)).noneMatch(client -> client.closed.isDone());
            requireAnswered();
        } finally {
            clients.forEach(RawClient::close);
        }
    }

    @Tag("long")
    @Test
    void abortsRequestsThatNeverComplete() throws Exception {
        close();
        open(SHORT_TIMEOUT, TestNode.PATIENCE);
        try (RawClient member = member()) {
            List<QuicStreamChannel> streams = new ArrayList<>();
            for (int i = 0; i < MAX_INCOMING; i++) {
                streams.add(member.openExchange(Unpooled.buffer().writeInt(Transport.MAX_FRAME_BYTES)));
            }
            await().pollInterval(Duration.ofMillis(50)).until(() -> {
                streams.forEach(stream -> stream.writeAndFlush(Unpooled.buffer().writeByte(1)));
                requireAnswered();
                return streams.stream().noneMatch(HostilePeerTest::acceptsData);
            });
            assertThat(member.closed).isNotDone();
        }
        requireAnswered();
    }

    @Test
    void limitsRequestsPerLink() throws Exception {
        List<ExchangeResponder> served = new CopyOnWriteArrayList<>();
        node.listener().answer = (request, responder) -> {
            if (request.length == REQUEST.length) {
                answer(responder);
            } else {
                served.add(responder);
            }
        };
        try (RawClient member = member()) {
            for (int i = 0; i < STREAMS; i++) {
                member.openExchange(frame(new byte[] {1, 2}));
            }
            await().until(() -> served.size() == MAX_INCOMING);
            requireAnswered();
            assertThat(served).hasSize(MAX_INCOMING);
        }
        requireAnswered();
    }

    @Tag("long")
    @Test
    void abortsOnlyExchangeWithSecondRequest() throws Exception {
        try (RawClient member = member()) {
            node.listener().answer = (request, responder) -> {
                if (request.length == REQUEST.length) {
                    answer(responder);
                }
            };
            QuicStreamChannel stream = member.openExchange(frame(new byte[2]).writeBytes(frame(new byte[2])));
            await().until(() -> {
                stream.writeAndFlush(Unpooled.buffer().writeByte(1));
                return !acceptsData(stream);
            });
            assertThat(member.closed).isNotDone();
            requireAnswered();
        }
    }

    @Tag("long")
    @Test
    void slowsMemberThatSendsTooManyFrames() throws Exception {
        CompletableFuture<Void> busy = new CompletableFuture<>();
        node.listener().onFrame = frame -> busy;
        try (RawClient member = member()) {
            QuicStreamChannel stream = member.frames();
            for (int i = 0; i < 64; i++) {
                stream.writeAndFlush(frame(new byte[1 << 20]));
            }
            await().until(() -> !node.listener().frames.isEmpty());
            requireAnswered();
            assertThat(node.listener().frames).as("one at a time").hasSize(1);
            busy.complete(null);
            await().until(() -> node.listener().frames.size() == 64);
        }
        requireAnswered();
    }

    private static void answer(ExchangeResponder responder) {
        responder.send(REQUEST);
        responder.end();
    }

    /** Checks that another peer gets an answer in time. */
    private void requireAnswered() {
        CompletionHandler handler = new CompletionHandler();
        other.transport().exchange(node.address(), Payloads.raw(REQUEST), handler);
        assertThat(handler.ended).succeedsWithin(Duration.ofMinutes(2));
    }

    private static final class CompletionHandler implements ExchangeHandler {

        final CompletableFuture<Void> ended = new CompletableFuture<>();

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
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

    /** Returns a client with a valid certificate that has sent its greeting. */
    private RawClient member() throws Exception {
        return member(new ActorId(UUID.randomUUID()));
    }

    private RawClient member(ActorId actor) throws Exception {
        RawClient client =
                new RawClient(node.address(), CLUSTER.issue(actor, Instant.now(), List.of()), QuicContexts.PROTOCOL);
        long before = node.stats().connectionsOpened();
        client.write(frame(new HelloFrame(
                        actor,
                        1,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 9),
                        "",
                        Software.current(),
                        false)
                .encode()));
        await().until(() -> node.stats().connectionsOpened() > before);
        return client;
    }

    private static ByteBuf frame(byte[] bytes) {
        return Unpooled.buffer().writeInt(bytes.length).writeBytes(bytes);
    }

    /** Returns whether the node still accepts data on the stream. */
    private static boolean acceptsData(QuicStreamChannel stream) {
        return !stream.hasAttr(RawClient.RESET);
    }

    /** Returns the first packets of handshakes that were started with another address. */
    private static List<byte[]> firstPackets(int count) throws Exception {
        List<byte[]> packets = new ArrayList<>();
        try (DatagramSocket trap = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                HandshakeStarter dialler =
                        new HandshakeStarter((InetSocketAddress) trap.getLocalSocketAddress(), count)) {
            trap.setSoTimeout(120_000);
            trap.setReceiveBufferSize(4 << 20);
            dialler.start();
            while (packets.size() < count) {
                DatagramPacket packet = new DatagramPacket(new byte[2048], 2048);
                trap.receive(packet);
                packets.add(Arrays.copyOf(packet.getData(), packet.getLength()));
            }
        } catch (IOException e) {
            throw new AssertionError("only " + packets.size() + " handshakes were begun", e);
        }
        return packets;
    }
}
