package dev.corrosion.http.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Passes connections on to an agent, and cuts or stalls them. */
final class Relay implements AutoCloseable {
    /** Bytes of the agent that pass until the next cut. */
    final AtomicLong cutAfter = new AtomicLong(Long.MAX_VALUE);

    final AtomicInteger cuts = new AtomicInteger();
    volatile long thenCutAfter = Long.MAX_VALUE;
    volatile boolean refusing;
    volatile boolean stalled;
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    private interface Task {
        void run() throws IOException;
    }

    Relay(int target) throws IOException {
        start(() -> {
            while (true) {
                Socket client = server.accept();
                if (refusing) {
                    client.close();
                    continue;
                }
                Socket agent = new Socket(server.getInetAddress(), target);
                sockets.addAll(List.of(client, agent));
                start(() -> copy(client, agent, new AtomicLong(Long.MAX_VALUE)));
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
        int count;
        while ((count = from.getInputStream().read(bytes)) > 0 && !stalled) {
            long left = allowed.getAndAdd(-count);
            to.getOutputStream().write(bytes, 0, (int) Math.min(left, count));
            if (left < count) {
                allowed.set(thenCutAfter);
                cuts.incrementAndGet();
                break;
            }
        }
        if (!stalled) {
            to.shutdownOutput();
            from.close();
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
        server.close();
        disconnect();
    }
}
