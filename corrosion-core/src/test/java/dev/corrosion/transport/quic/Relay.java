package dev.corrosion.transport.quic;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Forwards packets between a client and a node. It can drop them, delay those of the node, or change its source ports. Like a NAT, it has
 * one source port for each socket of the client, so that an answer reaches the socket that has asked.
 */
final class Relay implements AutoCloseable {

    /** Bit in the first byte of the packets of a handshake (RFC 9000 section 17.2). */
    private static final int LONG_HEADER = 0x80;

    volatile boolean interrupted;

    /** Whether the first packet that the node sends after the handshake interrupts the relay. */
    volatile boolean interruptsAfterHandshake;

    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final InetSocketAddress target;
    private final Channel front;
    private final Map<InetSocketAddress, ChannelFuture> flows = new ConcurrentHashMap<>();
    private final Queue<DatagramPacket> answers = new ConcurrentLinkedQueue<>();
    private final Set<Long> requestIds = ConcurrentHashMap.newKeySet();
    private final Set<Long> answerIds = ConcurrentHashMap.newKeySet();
    private final Set<Long> droppedIds = ConcurrentHashMap.newKeySet();
    private volatile boolean delaying;

    Relay(InetSocketAddress target) throws InterruptedException {
        this.target = target;
        this.front = open(this::forwardRequest).sync().channel();
    }

    InetSocketAddress address() {
        return (InetSocketAddress) front.localAddress();
    }

    /** Sends from other ports from now on, like a NAT that has forgotten its flows. */
    void changeSourcePort() throws InterruptedException {
        for (InetSocketAddress client : Set.copyOf(flows.keySet())) {
            flows.remove(client).channel().close().sync();
        }
    }

    /** Drops what the client sends on the present connections. New connections pass. */
    void dropRequestsOfConnections() {
        droppedIds.addAll(requestIds);
    }

    /** Drops what the node sends on the present connections. New connections pass. */
    void dropAnswersOfConnections() {
        droppedIds.addAll(answerIds);
    }

    private boolean isOfDroppedConnection(Set<Long> ids, DatagramPacket packet) {
        if ((packet.content().getByte(0) & LONG_HEADER) != 0) {
            return false;
        }
        long id = packet.content().getLong(1); // the start of the connection ID
        ids.add(id);
        return droppedIds.contains(id);
    }

    /** Holds the packets of the node back until {@link #resume}. */
    void delayAnswers() {
        delaying = true;
    }

    boolean hasDelayedAnswer() {
        return !answers.isEmpty();
    }

    void resume() {
        delaying = false;
        front.eventLoop().execute(this::forwardAnswers);
    }

    private void forwardAnswers() {
        while (!delaying && !answers.isEmpty()) {
            var unused = front.writeAndFlush(answers.remove());
        }
    }

    private ChannelFuture open(Consumer<DatagramPacket> forward) {
        return new Bootstrap()
                .group(group)
                .channel(NioDatagramChannel.class)
                .handler(new SimpleChannelInboundHandler<DatagramPacket>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
                        forward.accept(packet);
                    }
                })
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private void forwardRequest(DatagramPacket packet) {
        if (interrupted || isOfDroppedConnection(requestIds, packet)) {
            return;
        }
        ChannelFuture flow =
                flows.computeIfAbsent(packet.sender(), client -> open(answer -> forwardAnswer(answer, client)));
        DatagramPacket request = new DatagramPacket(packet.content().retain(), target);
        flow.addListener(bound -> {
            var unused = flow.channel().writeAndFlush(request);
        });
    }

    private void forwardAnswer(DatagramPacket packet, InetSocketAddress client) {
        if (interrupted || isOfDroppedConnection(answerIds, packet)) {
            return;
        }
        if (interruptsAfterHandshake && (packet.content().getByte(0) & LONG_HEADER) == 0) {
            interrupted = true;
        } else {
            answers.add(new DatagramPacket(packet.content().retain(), client));
            forwardAnswers();
        }
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
