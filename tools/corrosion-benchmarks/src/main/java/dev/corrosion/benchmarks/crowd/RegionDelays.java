package dev.corrosion.benchmarks.crowd;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Delays the packets between regions. A node listens at an address that tells its number, and advertises the address of a relay. The
 * number gives the region, and the regions lie evenly on a circle. Lasts as long as the process.
 *
 * <p>Each node has its own relay and thread. One thread for all would get too little CPU beside many busy nodes, and fall behind.
 */
final class RegionDelays {

    /** Time that a packet takes to the opposite side of the earth: 20 000 km at 150 km per millisecond. */
    static final int AROUND_THE_WORLD_MILLIS = 133;

    private static final int BUFFER_BYTES = 4 << 20;

    /** Addresses are {@code 127.NETWORK.x.y}, where the last two bytes count the nodes. */
    private static final int NODE_NETWORK = 1;

    private static final int FRONT_NETWORK = 2;
    private static final int BACK_NETWORK = 3;
    private static final int HOSTS = 250;

    private record Key(DatagramChannel front, InetSocketAddress sender) {}

    private record Delayed(long due, DatagramChannel channel, ByteBuffer packet, InetSocketAddress to) {}

    private interface Receiver {
        void receive(InetSocketAddress from, ByteBuffer packet) throws IOException;
    }

    private final int regions;
    private final int farthestMillis;
    private final Selector selector;
    private final Thread thread;
    private volatile Set<Integer> cutOff = Set.of();
    private final Queue<Delayed> waiting = new PriorityQueue<>(Comparator.comparingLong(Delayed::due));

    /** The socket that stands for a sender towards a node. Confined to the thread of the selector. */
    private final Map<Key, DatagramChannel> backs = new HashMap<>();

    /** Creates relays whose packets take this long to the opposite region. */
    RegionDelays(int regions, int farthestMillis) throws IOException {
        this.regions = regions;
        this.farthestMillis = farthestMillis;
        this.selector = Selector.open();
        this.thread = Threads.daemon("relays", this::receiveAll);
        thread.start();
    }

    /** Drops the packets between the nodes with these numbers and all others. */
    void cutOff(Set<Integer> numbers) {
        cutOff = numbers;
    }

    long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId());
    }

    /** Puts a node behind a relay, in the region that follows from its number. */
    void place(CorrosionOptions.Builder options, int number) throws IOException {
        int region = number % regions;
        DatagramChannel front = DatagramChannel.open().bind(address(FRONT_NETWORK, number, 0));
        InetSocketAddress advertised = (InetSocketAddress) front.getLocalAddress();
        InetSocketAddress node = address(NODE_NETWORK, number, advertised.getPort());
        listen(front, (sender, packet) -> {
            int other = numberOf(sender);
            BooleanSupplier connected = () -> cutOff.contains(number) == cutOff.contains(other);
            if (!connected.getAsBoolean()) {
                return;
            }
            int apart = Math.abs(other % regions - region);
            long millis = 2L * farthestMillis * Math.min(apart, regions - apart) / regions;
            DatagramChannel back = backs.get(new Key(front, sender));
            if (back == null) {
                back = DatagramChannel.open().bind(address(BACK_NETWORK, number, 0));
                backs.put(new Key(front, sender), back);
                listen(back, (from, answer) -> {
                    if (connected.getAsBoolean()) {
                        send(front, answer, sender, millis);
                    }
                });
            }
            send(back, packet, node, millis);
        });
        options.region("region-" + region)
                .host(node.getHostString())
                .port(node.getPort())
                .advertisedHost(AddressText.numeric(advertised));
    }

    private static InetSocketAddress address(int network, int number, int port) throws IOException {
        byte[] bytes = {127, (byte) network, (byte) (number / HOSTS), (byte) (1 + number % HOSTS)};
        return new InetSocketAddress(InetAddress.getByAddress(bytes), port);
    }

    private static int numberOf(InetSocketAddress node) {
        byte[] bytes = node.getAddress().getAddress();
        return Byte.toUnsignedInt(bytes[2]) * HOSTS + Byte.toUnsignedInt(bytes[3]) - 1;
    }

    private void listen(DatagramChannel channel, Receiver receiver) throws IOException {
        channel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, receiver);
        selector.wakeup();
    }

    private void send(DatagramChannel channel, ByteBuffer packet, InetSocketAddress to, long millis) {
        waiting.add(new Delayed(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), channel, packet, to));
    }

    /** Returns the milliseconds until the next packet is due, or 0 if none waits. */
    private long sendDue() throws IOException {
        for (Delayed next = waiting.peek(); next != null; next = waiting.peek()) {
            long millis = TimeUnit.NANOSECONDS.toMillis(next.due() - System.nanoTime());
            if (millis > 0) {
                return millis;
            }
            waiting.remove();
            next.channel().send(next.packet(), next.to());
        }
        return 0;
    }

    private void receiveAll() {
        try {
            while (selector.isOpen()) {
                selector.select(sendDue());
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
