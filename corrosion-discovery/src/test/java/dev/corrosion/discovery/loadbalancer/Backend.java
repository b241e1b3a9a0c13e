package dev.corrosion.discovery.loadbalancer;

import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/** An instance on loopback that notes the requests that it has read, and answers with their bodies or misbehaves. */
final class Backend implements AutoCloseable {

    enum Fault {
        NONE,
        STATUS_503,
        STATUS_404,
        RESETS,
        HANGS
    }

    final List<String> requests = new CopyOnWriteArrayList<>();
    volatile boolean wasMarkedAsForwarded;
    volatile Fault fault = Fault.NONE;

    /** If it is not empty, all answers redirect to it. */
    volatile String location = "";

    private final HttpServer unbound = HttpServer.create()
            .host("127.0.0.1")
            .handle((request, response) -> request.receive()
                    .aggregate()
                    .asString()
                    .defaultIfEmpty("")
                    .flatMap(body -> {
                        wasMarkedAsForwarded = request.requestHeaders().contains("Corrosion-Forwarded");
                        requests.add(request.method() + " " + request.uri() + " " + body);
                        // Without reuse, no client repeats a request by itself for a stale connection.
                        response.keepAlive(false);
                        if (!location.isEmpty()) {
                            return response.status(303)
                                    .header("Location", location)
                                    .send();
                        }
                        return switch (fault) {
                            case NONE ->
                                response.sendString(Mono.just("got " + body)).then();
                            case STATUS_503 -> response.status(503).send();
                            case STATUS_404 -> response.status(404).send();
                            case HANGS -> Mono.never();
                            case RESETS -> {
                                request.withConnection(connection -> {
                                    connection.channel().config().setOption(ChannelOption.SO_LINGER, 0);
                                    var unused = connection.channel().close();
                                });
                                yield Mono.never();
                            }
                        };
                    }));

    private final DisposableServer server;

    Backend() {
        this(0);
    }

    Backend(int port) {
        server = unbound.port(port).bindNow();
    }

    /** Returns a socket whose port refuses connections, and that nobody else can take while it is open. */
    static Socket refusing() throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return socket;
    }

    int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.dispose();
    }
}
