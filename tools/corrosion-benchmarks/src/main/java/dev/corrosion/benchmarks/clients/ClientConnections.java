package dev.corrosion.benchmarks.clients;

import dev.corrosion.Statement;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.client.protocol.ClientMessage;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.client.protocol.SessionCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Sessions of many clients, which one thread reads. Real clients are processes of their own; a thread for each of them in one
 * process would take most of the time that is measured.
 */
final class ClientConnections implements AutoCloseable {

    private static final byte[] CHANGE = "\"RowChange\"".getBytes(StandardCharsets.US_ASCII);
    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int DEMAND = 1 << 20;

    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
    private final URI agent;
    private long pinged = System.nanoTime();

    ClientConnections(String agent) throws IOException {
        this.agent = URI.create(agent);
    }

    /** Connects a client that registers an instance and watches the service {@code watched}. */
    void add(int number) throws IOException {
        SocketChannel channel = SocketChannel.open(new InetSocketAddress(agent.getHost(), agent.getPort()));
        channel.socket().setTcpNoDelay(true);
        String request = "GET " + SessionCodec.PATH + " HTTP/1.1\r\nHost: " + agent.getAuthority()
                + "\r\nConnection: Upgrade\r\nUpgrade: " + SessionCodec.PROTOCOL + "\r\n\r\n";
        channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
        readUntil(channel, "\r\n\r\n");
        send(channel, new ClientMessage.Hello(UUID.randomUUID(), "benchmark"));
        readUntil(channel, "Welcome");
        String id = "benchmark-" + number;
        call(
                channel,
                1,
                new Operation.OnDisconnect(
                        id, List.of(Statement.of("DELETE FROM services WHERE instance_id = ?", id))));
        call(
                channel,
                2,
                new Operation.Write(
                        List.of(Statement.of(
                                "INSERT OR REPLACE INTO services (instance_id, service, host, port, status)"
                                        + " VALUES (?, ?, '10.0.0.1', 80, 'UP')",
                                id,
                                "service-" + number % 100)),
                        null));
        readUntil(channel, "\"id\":2,\"result\"");
        call(
                channel,
                3,
                new Operation.Subscribe(
                        Statement.of("SELECT instance_id, updated_at FROM services WHERE service = 'watched'"),
                        SubscriptionOptions.DEFAULT.coalescing()));
        readUntil(channel, "EndOfQuery");
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ);
    }

    private static void call(SocketChannel channel, long id, Operation operation) throws IOException {
        send(channel, new ClientMessage.Call(id, DEMAND, operation));
    }

    private static void send(SocketChannel channel, ClientMessage message) throws IOException {
        channel.write(ByteBuffer.wrap(SessionCodec.encode(message)));
    }

    private static void readUntil(SocketChannel channel, String text) throws IOException {
        ByteBuffer received = ByteBuffer.allocate(64 << 10);
        String all;
        do {
            if (channel.read(received) < 0) {
                throw new BenchmarkException("the agent has closed a connection");
            }
            all = new String(received.array(), 0, received.position(), StandardCharsets.UTF_8);
        } while (!all.contains(text));
    }

    /**
     * Waits until each client has received a change.
     *
     * @param start time of the write
     * @param nanos receives the time for each client
     */
    void awaitChange(long start, long[] nanos) throws IOException {
        int received = 0;
        while (received < nanos.length) {
            if (selector.select(TimeUnit.SECONDS.toMillis(10)) == 0) {
                throw new BenchmarkException(nanos.length - received + " clients did not receive a change within 10 s");
            }
            for (SelectionKey key : selector.selectedKeys()) {
                if (hasChange((SocketChannel) key.channel())) {
                    nanos[received++] = System.nanoTime() - start;
                }
            }
            selector.selectedKeys().clear();
        }
    }

    private boolean hasChange(SocketChannel channel) throws IOException {
        buffer.clear();
        if (channel.read(buffer) < 0) {
            throw new BenchmarkException("the agent has closed a connection");
        }
        byte[] bytes = buffer.array();
        for (int i = 0; i + CHANGE.length <= buffer.position(); i++) {
            int same = 0;
            while (same < CHANGE.length && bytes[i + same] == CHANGE[same]) {
                same++;
            }
            if (same == CHANGE.length) {
                return true;
            }
        }
        return false;
    }

    /** Keeps the sessions alive. */
    void ping() throws IOException {
        if (System.nanoTime() - pinged > PING_NANOS) {
            pinged = System.nanoTime();
            for (SelectionKey key : selector.keys()) {
                send((SocketChannel) key.channel(), new ClientMessage.Ping());
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }
}
