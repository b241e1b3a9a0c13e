package dev.corrosion.benchmarks.crowd;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Delays the packets between regions. A node listens at {@code 127.1.REGION.1}, and advertises a relay at {@code 127.2.REGION.1}, which
 * tells the region of a sender by its address. The regions lie evenly on a circle as long as the equator. Lasts as long as the process.
 */
final class RegionDelays {

    /** Time that a packet takes to the opposite region: 20 000 km at 150 km per millisecond. */
    private static final int FARTHEST_MILLIS = 133;

    private record Key(DatagramChannel front, InetSocketAddress sender) {}

    private interface Receiver {
        void receive(InetSocketAddress from, ByteBuffer packet) throws IOException;
    }

    private final int regions;
    private final Selector selector;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> Threads.daemon("delays", task));

    /** The socket that stands for a sender towards a node. Confined to the thread of the selector. */
    private final Map<Key, DatagramChannel> backs = new HashMap<>();

    RegionDelays(int regions) throws IOException {
        this.regions = regions;
        this.selector = Selector.open();
        Threads.daemon("relays", this::receiveAll).start();
    }

    /** Puts a node behind a relay, in the region that follows from its number. */
    void place(CorrosionOptions.Builder options, int number) throws IOException {
        int region = number % regions;
        DatagramChannel front = DatagramChannel.open().bind(address(2, region, 0));
        InetSocketAddress advertised = (InetSocketAddress) front.getLocalAddress();
        InetSocketAddress node = address(1, region, advertised.getPort());
        listen(front, (sender, packet) -> {
            int apart = Math.abs(Byte.toUnsignedInt(sender.getAddress().getAddress()[2]) - region);
            long millis = 2L * FARTHEST_MILLIS * Math.min(apart, regions - apart) / regions;
            DatagramChannel back = backs.get(new Key(front, sender));
            if (back == null) {
                back = DatagramChannel.open().bind(address(3, region, 0));
                backs.put(new Key(front, sender), back);
                listen(back, (from, answer) -> send(front, answer, sender, millis));
            }
            send(back, packet, node, millis);
        });
        options.region("region-" + region)
                .host(node.getHostString())
                .port(node.getPort())
                .advertisedHost(AddressText.numeric(advertised));
    }

    private static InetSocketAddress address(int network, int region, int port) throws IOException {
        return new InetSocketAddress(
                InetAddress.getByAddress(new byte[] {127, (byte) network, (byte) region, 1}), port);
    }

    private void listen(DatagramChannel channel, Receiver receiver) throws IOException {
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, receiver);
        selector.wakeup();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a packet may be lost
    private void send(DatagramChannel channel, ByteBuffer packet, InetSocketAddress to, long millis) {
        timer.schedule(() -> channel.send(packet, to), millis, TimeUnit.MILLISECONDS);
    }

    private void receiveAll() {
        try {
            while (selector.isOpen()) {
                selector.select();
                for (SelectionKey key : selector.selectedKeys()) {
                    ByteBuffer packet = ByteBuffer.allocate(2048);
                    if (((DatagramChannel) key.channel()).receive(packet) instanceof InetSocketAddress from) {
                        ((Receiver) key.attachment()).receive(from, packet.flip());
                    }
                }
                selector.selectedKeys().clear();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
