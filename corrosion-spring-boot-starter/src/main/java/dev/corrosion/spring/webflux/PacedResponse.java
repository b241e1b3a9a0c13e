package dev.corrosion.spring.webflux;

import dev.corrosion.spring.internal.LiveStreamUse;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.ZeroCopyHttpOutputMessage;
import org.springframework.http.server.reactive.AbstractServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;

/**
 * Bounds the memory of a response that sends a live stream to a client that does not read. Reactor Netty requests up to 128
 * events ahead, however large they are, and keeps them encoded in direct memory. Other bodies are passed on as they are.
 */
class PacedResponse extends ServerHttpResponseDecorator {

    private final Connection netty;

    private PacedResponse(ServerHttpResponse delegate, Connection netty) {
        super(delegate);
        this.netty = netty;
    }

    /** Returns the exchange with such a response, or unchanged if its server is not Reactor Netty. */
    static ServerWebExchange in(ServerWebExchange exchange) {
        ServerHttpResponse response = exchange.getResponse();
        if (!(nativeResponse(response) instanceof Connection netty)) {
            return exchange;
        }
        PacedResponse paced = response instanceof ZeroCopyHttpOutputMessage
                ? new ZeroCopy(response, netty)
                : new PacedResponse(response, netty);
        return exchange.mutate().response(paced).build();
    }

    private static @Nullable Object nativeResponse(ServerHttpResponse response) {
        ServerHttpResponse inner = response;
        while (inner instanceof ServerHttpResponseDecorator decorator) {
            inner = decorator.getDelegate();
        }
        // Spring's mock throws if it is asked for its native response. Unlike Netty's response, it cannot send files.
        return inner instanceof ZeroCopyHttpOutputMessage && inner instanceof AbstractServerHttpResponse server
                ? server.getNativeResponse()
                : null;
    }

    @Override
    public Mono<Void> writeAndFlushWith(Publisher<? extends Publisher<? extends DataBuffer>> body) {
        LiveStreamUse use = new LiveStreamUse();
        return super.writeAndFlushWith(Flux.<Publisher<? extends DataBuffer>>from(body)
                .contextWrite(context -> context.put(LiveStreamUse.class, use))
                .switchOnFirst((first, all) -> use.isUsed() ? new SocketPacer(netty.channel()).pace(all) : all));
    }

    /** Files would otherwise be copied through buffers. */
    private static final class ZeroCopy extends PacedResponse implements ZeroCopyHttpOutputMessage {

        ZeroCopy(ServerHttpResponse delegate, Connection netty) {
            super(delegate, netty);
        }

        @Override
        public Mono<Void> writeWith(Path file, long position, long count) {
            return ((ZeroCopyHttpOutputMessage) getDelegate()).writeWith(file, position, count);
        }
    }
}
