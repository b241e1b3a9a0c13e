package dev.corrosion.http.webflux;

import dev.corrosion.http.server.Ending;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2StreamChannel;
import java.lang.reflect.Method;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.http.server.reactive.AbstractServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;

/**
 * Aborts incomplete responses, so that clients notice. With most web servers an error does that. With Reactor Netty, the default
 * server, each error would be logged, and HTTP/2 streams reset with a code that hyper, the HTTP library of Rust, takes for a
 * regular end; so the channel is closed here instead. The classes of Reactor Netty are found by name: applications with another
 * server do not have them, and with them on the class path Spring Boot would use Reactor Netty as the HTTP client.
 */
final class UnfinishedResponse {

    /** Maximum time for the client to receive what was written before. */
    private static final long PATIENCE_MILLIS = 1000;

    private static final @Nullable Method CHANNEL = channelMethod();

    private UnfinishedResponse() {}

    private static @Nullable Method channelMethod() {
        ClassLoader loader = UnfinishedResponse.class.getClassLoader();
        String connection = "reactor.netty.DisposableChannel";
        return ClassUtils.isPresent(connection, loader)
                ? ClassUtils.getMethod(ClassUtils.resolveClassName(connection, loader), "channel")
                : null;
    }

    /** Returns a mono that never completes regularly: it fails with the cause, or is cancelled when the channel is closed. */
    static <T> Mono<T> breakOff(ServerHttpResponse response, Throwable cause) {
        Channel channel = channel(response);
        if (channel == null) {
            return Mono.error(cause);
        }
        boolean chunked = response.getHeaders().containsHeader(HttpHeaderNames.TRANSFER_ENCODING.toString());
        Ending ending =
                channel instanceof Http2StreamChannel ? Ending.STREAM : chunked ? Ending.LAST_CHUNK : Ending.CONNECTION;
        return Mono.<T>never().doOnSubscribe(subscription -> end(channel, ending));
    }

    private static @Nullable Channel channel(ServerHttpResponse response) {
        ServerHttpResponse served = response;
        while (served instanceof ServerHttpResponseDecorator decorator) {
            served = decorator.getDelegate();
        }
        if (CHANNEL == null || !(served instanceof AbstractServerHttpResponse known)) {
            return null;
        }
        Object connection = known.getNativeResponse();
        return CHANNEL.getDeclaringClass().isInstance(connection)
                ? (Channel) ReflectionUtils.invokeMethod(CHANNEL, connection)
                : null;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
    private static void end(Channel channel, Ending ending) {
        channel.eventLoop().execute(() -> {
            channel.eventLoop().schedule(() -> ending.breakOff(channel), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> ending.breakOff(channel));
        });
    }
}
