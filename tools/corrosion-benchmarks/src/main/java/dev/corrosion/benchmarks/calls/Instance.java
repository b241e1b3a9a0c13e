package dev.corrosion.benchmarks.calls;

import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.internal.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Instance of a service. It speaks HTTP on plain sockets, since a real server would not misbehave in all these ways. */
final class Instance implements AutoCloseable {

    enum Behaviour {
        HEALTHY,
        REFUSING,
        UNAVAILABLE,
        SLOW,
        SILENT,
        RESETTING
    }

    /** Arrival of a request, whose path identifies the call. */
    record Request(String path, long nanoTime) {}

    private static final int WORK_MILLIS = 10;
    private static final int SLOW_MILLIS = 2000;
    private static final int BACKLOG = 1000;

    private final ServerSocket server;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private volatile Behaviour behaviour = Behaviour.HEALTHY;

    Instance() throws IOException {
        server = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
        Threads.daemon("instance", this::accept).start();
    }

    int port() {
        return server.getLocalPort();
    }

    Stream<Request> requests() {
        return requests.stream();
    }

    /** Changes the behaviour. An instance that refuses connections cannot recover. */
    void become(Behaviour next) throws IOException {
        behaviour = next;
        if (next == Behaviour.REFUSING) {
            close();
        }
    }

    private void accept() {
        try {
            while (!server.isClosed()) {
                Socket connection = server.accept();
                connections.add(connection);
                Threads.daemon("instance-connection", () -> serve(connection)).start();
            }
        } catch (IOException e) {
            return; // the instance was closed
        }
    }

    private void serve(Socket connection) {
        try (connection;
                Scanner heads = new Scanner(connection.getInputStream(), StandardCharsets.US_ASCII)) {
            for (String head = nextHead(heads); head != null; head = nextHead(heads)) {
                requests.add(new Request(head.split(" ", -1)[1], System.nanoTime()));
                switch (behaviour) {
                    case HEALTHY -> answer(connection, WORK_MILLIS, "200 OK");
                    case SLOW -> answer(connection, SLOW_MILLIS, "200 OK");
                    case UNAVAILABLE -> answer(connection, 0, "503 Unavailable");
                    case SILENT -> {}
                    case RESETTING, REFUSING -> {
                        connection.setSoLinger(true, 0);
                        return;
                    }
                }
            }
        } catch (IOException e) {
            return; // the caller has given up, which counts as a failed call there
        } finally {
            connections.remove(connection);
        }
    }

    /** Skips to the next request. Requests have no content, so only an empty last chunk can come between two heads. */
    private static @Nullable String nextHead(Scanner heads) {
        return heads.findWithinHorizon("(?s)(GET|POST) .*?\r\n\r\n", 0);
    }

    private static void answer(Socket connection, int afterMillis, String status) throws IOException {
        Nodes.sleepUntil(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(afterMillis));
        String response = "HTTP/1.1 " + status + "\r\ncontent-length: 2\r\n\r\nok";
        connection.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket connection : connections) {
            connection.close();
        }
    }
}
