package dev.corrosion.http.server;

import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiRequest;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.HttpApi;
import dev.corrosion.internal.access.TokenFile;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;

/** Request and its response. Confined to the event loop, except for {@link #isEndless}. */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
final class ServerExchange {

    private static final Logger log = LoggerFactory.getLogger(ServerExchange.class);

    /** Time to keep reading from a client that is still sending, so that it receives the response before the connection closes. */
    private static final long LINGER_MILLIS = 1000;

    private final ExchangeHandler owner;
    private final Connections connections;
    private final ChannelHandlerContext context;
    private final HttpRequest request;
    private final boolean http2;
    private final Ending ending;
    private final RequestBody body;
    private @Nullable Disposable answering;
    private @Nullable ChunkWriter writer;
    private @Nullable Future<?> lingering;
    private boolean keepsAlive;
    private boolean answered;
    private volatile boolean endless;

    ServerExchange(
            ExchangeHandler owner,
            Connections connections,
            ChannelHandlerContext context,
            HttpRequest request,
            @Nullable Semaphore uploads) {
        this.owner = owner;
        this.connections = connections;
        this.context = context;
        this.request = request;
        this.http2 = uploads != null;
        this.ending = http2 ? Ending.STREAM : isChunked() ? Ending.LAST_CHUNK : Ending.CONNECTION;
        this.body =
                new RequestBody(owner, context, request, connections.options().requestTimeout(), uploads);
    }

    boolean isEndless() {
        return endless;
    }

    void begin() {
        Throwable decoderError = request.decoderResult().cause();
        ApiRequest parsed = decoderError == null
                ? NettyRequest.parse(request, body, connections.options(), Connections.local(context.channel()))
                : null;
        if (parsed == null) {
            respond(BadRequests.answer(decoderError));
            return;
        }
        if (!http2 && body.isEmpty() && SessionHandler.isRequested(request)) {
            beginSession(parsed);
            return;
        }
        if (body.isEmpty() && !http2) {
            owner.read(); // reads the end marker of the request
        }
        answering = connections
                .api()
                .handle(parsed)
                .subscribe(response -> context.executor().execute(() -> respond(response)), e -> {
                    log.error("Failed to handle a request", e);
                    breakOff();
                });
    }

    private void beginSession(ApiRequest parsed) {
        answering = connections
                .api()
                .admit(parsed)
                .subscribe(
                        opener -> context.executor().execute(() -> {
                            if (context.channel().isActive()) {
                                owner.beginSession(opener);
                                body.abandon();
                            }
                        }),
                        e -> context.executor().execute(() -> respond(HttpApi.refusal((ApiException) e))));
    }

    void content(HttpContent content) {
        body.received(content);
        if (body.isComplete() && answered) {
            owner.ended(keepsAlive);
        }
    }

    private void respond(ApiResponse response) {
        boolean open = context.channel().isActive();
        keepsAlive = open && body.isComplete() && (http2 || HttpUtil.isKeepAlive(request));
        if (response.body() instanceof ApiResponse.Stream stream) {
            if (open) {
                send(response, stream);
            } else {
                stream.abandon();
            }
        } else if (response.body() instanceof ApiResponse.Content content && open) {
            DefaultFullHttpResponse fullResponse = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.valueOf(response.status()),
                    Unpooled.wrappedBuffer(content.bytes()));
            headers(fullResponse, response);
            HttpUtil.setContentLength(fullResponse, content.bytes().length);
            context.writeAndFlush(fullResponse).addListener(written -> answered());
        }
        body.discard(); // keeps reading, to detect that the client has disconnected
    }

    private void send(ApiResponse response, ApiResponse.Stream stream) {
        endless = stream.endless();
        ChunkWriter chunks = new ChunkWriter(context, connections.options().requestTimeout(), this::answered, ending);
        writer = chunks;
        chunks.begin(head(response));
        stream.chunks().subscribe(chunks);
        if (endless && connections.isDraining()) {
            breakOff();
        }
    }

    private boolean isChunked() {
        return request.protocolVersion()
                .isKeepAliveDefault(); // HTTP/1.0 has no chunked encoding: the body ends with the connection
    }

    private HttpResponse head(ApiResponse response) {
        HttpResponse head =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
        keepsAlive = keepsAlive && (http2 || isChunked());
        headers(head, response);
        if (!http2 && isChunked()) {
            HttpUtil.setTransferEncodingChunked(head, true);
        }
        return head;
    }

    private void headers(HttpResponse head, ApiResponse response) {
        response.headers().forEach((name, value) -> head.headers().set(ascii(name), ascii(value)));
        TokenFile token =
                response.status() == HttpResponseStatus.FORBIDDEN.code() ? Connections.token(context.channel()) : null;
        if (token != null) {
            head.headers().set(TokenFile.HEADER, token.header());
        }
        if (!http2 && !keepsAlive) {
            head.headers().set(HttpHeaderNames.CONNECTION, "close");
        } else if (!http2 && !isChunked()) {
            head.headers().set(HttpHeaderNames.CONNECTION, "keep-alive");
        }
    }

    /** Netty checks and copies these bytes at once, but a string character by character. */
    private static AsciiString ascii(String text) {
        return new AsciiString(text.getBytes(StandardCharsets.ISO_8859_1), false);
    }

    private void answered() {
        answered = true;
        if (body.isComplete()) {
            owner.ended(keepsAlive);
        } else if (http2) {
            Ending.stopUpload(context.channel());
        } else {
            lingering = context.executor().schedule(() -> context.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Aborts the response, so that the client notices that it is incomplete. */
    void breakOff() {
        if (http2 || writer != null) {
            ending.breakOff(context.channel());
        } else {
            context.close();
        }
    }

    /** Releases all resources after the connection or HTTP/2 stream was closed. */
    void abandon() {
        if (lingering != null) {
            lingering.cancel(false);
        }
        if (answering != null) {
            answering.dispose();
        }
        body.abandon();
        if (writer != null) {
            writer.cancel();
        }
    }
}
