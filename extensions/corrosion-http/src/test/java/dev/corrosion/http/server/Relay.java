package dev.corrosion.http.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Passes connections on to an agent, and cuts or stalls them. */
final class Relay implements AutoCloseable {
    /** Bytes of the agent that pass until the next cut. */
    final AtomicLong cutAfter = new AtomicLong(Long.MAX_VALUE);

    /** The same for the bytes of the client. */
    final AtomicLong cutRequestsAfter = new AtomicLong(Long.MAX_VALUE);

    /** Whether the next cut leaves the connection open and silent. */
    final AtomicBoolean silently = new AtomicBoolean();

    /** Whether the client has asked to wait for a version. */
    volatile boolean awaited;

    final AtomicInteger cuts = new AtomicInteger();
    volatile long thenCutAfter = Long.MAX_VALUE;
    volatile int target;
    volatile boolean refusing;
    volatile boolean stalled;
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    private interface Task {
        void run() throws IOException;
    }

    Relay(int port) throws IOException {
        target = port;
        start(() -> {
            while (true) {
                Socket client = server.accept();
                if (refusing) {
                    client.close();
                    continue;
                }
                Socket agent = new Socket(server.getInetAddress(), target);
                client.setTcpNoDelay(true);
                agent.setTcpNoDelay(true);
                sockets.addAll(List.of(client, agent));
                start(() -> copy(client, agent, cutRequestsAfter));
                start(() -> copy(agent, client, cutAfter));
            }
        });
    }

    private static void start(Task task) {
        new Thread(() -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // the socket has been closed
                    }
                })
                .start();
    }

    private void copy(Socket from, Socket to, AtomicLong allowed) throws IOException {
        byte[] bytes = new byte[8192];
        boolean silent = false;
        try {
            int count;
            while ((count = from.getInputStream().read(bytes)) > 0 && !stalled) {
                if (new String(bytes, 0, count, StandardCharsets.ISO_8859_1).contains("\"Await\"")) {
                    awaited = true;
                }
                long left = allowed.getAndAdd(-count);
                if (left < count) {
                    allowed.set(thenCutAfter);
                    cuts.incrementAndGet();
                    silent = silently.getAndSet(false);
                }
                to.getOutputStream().write(bytes, 0, (int) Math.max(0, Math.min(left, count)));
                if (left < count) {
                    break;
                }
            }
        } finally {
            if (!stalled && !silent) {
                from.close();
                to.shutdownOutput();
            }
        }
    }

    int port() {
        return server.getLocalPort();
    }

    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        refusing = true; // a blocked accept may still return a connection
        server.close();
        disconnect();
    }
}
