package dev.corrosion.transport.quic.socket;

import dev.corrosion.transport.Contact;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a QUIC server listens at an address, without opening a connection. A packet with a reserved version
 * makes servers answer with their supported versions (RFC 9000, section 6). This costs one packet and no state on the
 * server. Event loop only.
 */
public @ChannelHandler.Sharable // passes to the next socket when the address of the node changes
final class Probes extends ChannelInboundHandlerAdapter {

    /** Maximum number of concurrent probes. A further one ends the oldest, as if that had no answer. */
    private static final int MAX_OPEN = 1024;

    /** Minimum size of the first packet, since servers ignore smaller ones. */
    private static final int PACKET_BYTES = 1200;

    /** A version reserved to trigger version negotiation (RFC 9000, section 15). */
    private static final int RESERVED_VERSION = 0x1A2A3A4A;

    /** First byte of an initial packet: long header, packet number of four bytes. */
    private static final int INITIAL = 0xC3;

    private static final int LONG_HEADER = 0x80;

    /** Marks an integer of two bytes (RFC 9000, section 16). */
    private static final int TWO_BYTES = 0x4000;

    /** Size of an answer's header, including the connection ID of the probe. */
    private static final int ANSWER_BYTES = 1 + Integer.BYTES + 1 + Long.BYTES;

    private record Probe(InetSocketAddress to, CompletableFuture<Contact> answer) {}

    private final RandomGenerator random;
    private final Map<Long, Probe> open = new LinkedHashMap<>();
    private @Nullable ChannelHandlerContext context;

    public Probes(RandomGenerator random) {
        this.random = random;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the timer runs unless the loop has stopped
    public CompletableFuture<Contact> send(InetSocketAddress to, Duration patience) {
        ChannelHandlerContext socket = context;
        if (socket == null) {
            return CompletableFuture.completedFuture(Contact.SILENT);
        }
        if (open.size() >= MAX_OPEN) {
            timedOut(open.keySet().iterator().next());
        }
        long id = random.nextLong();
        Probe probe = new Probe(to, new CompletableFuture<>());
        open.put(id, probe);
        socket.executor().schedule(() -> timedOut(id), patience.toMillis(), TimeUnit.MILLISECONDS);
        ChannelOperations.logFailure(
                "sending a probe", socket.writeAndFlush(new DatagramPacket(packet(socket, id), to)));
        return probe.answer();
    }

    private void timedOut(long id) {
        Probe probe = open.remove(id);
        if (probe != null) {
            probe.answer().complete(Contact.SILENT);
        }
    }

    private ByteBuf packet(ChannelHandlerContext socket, long id) {
        ByteBuf packet = socket.alloc().directBuffer(PACKET_BYTES);
        packet.writeByte(INITIAL).writeInt(RESERVED_VERSION);
        packet.writeByte(Long.BYTES).writeLong(random.nextLong());
        packet.writeByte(Long.BYTES).writeLong(id);
        packet.writeByte(0); // no token
        packet.writeShort(TWO_BYTES | (PACKET_BYTES - packet.writerIndex() - Short.BYTES));
        return packet.writeZero(PACKET_BYTES - packet.writerIndex());
    }

    @Override
    public void channelRead(ChannelHandlerContext socket, Object message) {
        if (message instanceof DatagramPacket packet && isAnswer(packet)) {
            packet.release();
        } else {
            socket.fireChannelRead(message);
        }
    }

    private boolean isAnswer(DatagramPacket packet) {
        ByteBuf bytes = packet.content();
        int start = bytes.readerIndex();
        if (bytes.readableBytes() < ANSWER_BYTES
                || (bytes.getByte(start) & LONG_HEADER) == 0
                || bytes.getInt(start + 1) != 0
                || bytes.getByte(start + 1 + Integer.BYTES) != Long.BYTES) {
            return false;
        }
        long id = bytes.getLong(start + ANSWER_BYTES - Long.BYTES);
        Probe probe = open.get(id);
        if (probe == null) {
            return false;
        }
        // Connections would fail, too, if answers came from another address.
        if (probe.to().equals(packet.sender())) {
            open.remove(id);
            probe.answer().complete(Contact.ANSWERED);
        }
        return true;
    }
}
