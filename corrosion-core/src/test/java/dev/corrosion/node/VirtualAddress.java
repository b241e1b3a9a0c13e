package dev.corrosion.node;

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
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A UDP address that forwards to other ones, like a Service of Kubernetes or a published port of Docker. All packets from one source
 * address are a flow, and go to the same target.
 */
final class VirtualAddress implements AutoCloseable {

    private record Flow(InetSocketAddress target, ChannelFuture socket) {}

    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Map<InetSocketAddress, Flow> flows = new HashMap<>();
    private final Channel front = open(this::forward).syncUninterruptibly().channel();
    private @Nullable Supplier<InetSocketAddress> targets;

    String address() {
        return "127.0.0.1:" + ((InetSocketAddress) front.localAddress()).getPort();
    }

    /** Sets what chooses the target of each new flow. Until then, packets are dropped. */
    void sendNewFlowsTo(Supplier<InetSocketAddress> choice) {
        front.eventLoop().submit(() -> targets = choice).syncUninterruptibly();
    }

    private void forward(DatagramPacket packet) {
        Supplier<InetSocketAddress> choice = targets;
        if (choice == null) {
            packet.release();
            return;
        }
        Flow flow = flows.computeIfAbsent(
                packet.sender(), source -> new Flow(choice.get(), open(answer -> send(front, answer, source))));
        flow.socket().addListener(bound -> send(flow.socket().channel(), packet, flow.target()));
    }

    private static void send(Channel socket, DatagramPacket packet, InetSocketAddress to) {
        var unused = socket.writeAndFlush(new DatagramPacket(packet.content(), to));
    }

    private ChannelFuture open(Consumer<DatagramPacket> receiver) {
        return new Bootstrap()
                .group(group)
                .channel(NioDatagramChannel.class)
                .handler(new SimpleChannelInboundHandler<DatagramPacket>(false) {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
                        receiver.accept(packet);
                    }
                })
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
