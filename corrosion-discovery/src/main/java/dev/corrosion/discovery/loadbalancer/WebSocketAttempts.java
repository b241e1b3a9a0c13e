package dev.corrosion.discovery.loadbalancer;

import java.net.URI;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.web.reactive.socket.WebSocketHandler;
import org.springframework.web.reactive.socket.WebSocketSession;
import org.springframework.web.reactive.socket.client.ReactorNettyWebSocketClient;
import reactor.core.publisher.Mono;

/**
 * Records and retries the WebSocket handshakes of Gateway. Gateway answers its client before it connects to the
 * instance, so no filter sees a failed connection.
 */
final class WebSocketAttempts extends ReactorNettyWebSocketClient {

    private final ReactorNettyWebSocketClient client;

    WebSocketAttempts(Object original) {
        super(((ReactorNettyWebSocketClient) original).getHttpClient());
        client = (ReactorNettyWebSocketClient) original;
    }

    @Override
    public Mono<Void> execute(URI url, HttpHeaders headers, WebSocketHandler handler) {
        return Mono.deferContextual(context -> {
            Attempts attempts = context.getOrDefault(Attempts.class, null);
            if (attempts == null || !attempts.isTarget(url)) {
                return client.execute(url, headers, handler);
            }
            WebSocketHandler reporting = new WebSocketHandler() {
                @Override
                public List<String> getSubProtocols() {
                    return handler.getSubProtocols();
                }

                @Override
                public Mono<Void> handle(WebSocketSession session) {
                    attempts.answered(101);
                    return handler.handle(session);
                }
            };
            Mono<Void> attempt =
                    Mono.defer(() -> attempts.follow(client.execute(attempts.atTarget(url), headers, reporting)));
            return attempts.run(
                    () -> attempts.awaitTarget().then(attempt), failure -> attempts.move(failure, true, false));
        });
    }
}
