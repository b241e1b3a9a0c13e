package dev.corrosion.discovery.foreign;

import dev.corrosion.internal.NettyLoops;
import dev.corrosion.internal.access.Caller;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;

/**
 * Executes an HTTP check: a request, and another one for each redirect. Reads only the headers of the response. Uses
 * Netty, since the JDK's client does not support a custom {@code Host} header.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the channel's handler is notified of failures
final class HttpCheckClient {

    private final CheckKind.Http check;
    private final EventLoopGroup eventLoop;
    private final Executor resolver;
    private final CompletableFuture<Integer> status = new CompletableFuture<>();

    /** @param resolver runs blocking name lookups */
    HttpCheckClient(CheckKind.Http check, EventLoopGroup eventLoop, Executor resolver) {
        this.check = check;
        this.eventLoop = eventLoop;
        this.resolver = resolver;
    }

    /** Starts the check. Returns the status code of the last response; completing the future aborts the check. */
    CompletableFuture<Integer> start() {
        send(HttpCheckRequest.first(check));
        return status;
    }

    private void send(HttpCheckRequest checkRequest) {
        URI url = checkRequest.url();
        boolean secure = "https".equals(url.getScheme());
        int port = url.getPort() >= 0 ? url.getPort() : secure ? 443 : 80;
        String host = url.getHost().replace("[", "").replace("]", "");
        resolver.execute(() -> {
            try {
                SslContext tls = secure ? tls() : null;
                Channel channel = new Bootstrap()
                        .group(eventLoop)
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                        .handler(new ChannelInitializer<Channel>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                if (tls != null) {
                                    String name = check.tls().serverName();
                                    channel.pipeline()
                                            .addLast(tls.newHandler(
                                                    channel.alloc(), name.isEmpty() ? host : name, port));
                                }
                                channel.pipeline().addLast(new HttpClientCodec(), new ResponseHandler(checkRequest));
                            }
                        })
                        .connect(new InetSocketAddress(host, port))
                        .addListener(connected -> {
                            if (!connected.isSuccess()) {
                                status.completeExceptionally(connected.cause());
                            }
                        })
                        .channel();
                status.whenComplete((code, failure) -> channel.close());
            } catch (IOException | RuntimeException e) {
                status.completeExceptionally(e);
            }
        });
    }

    private SslContext tls() throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forClient().endpointIdentificationAlgorithm("HTTPS");
        return (check.tls().skipVerify()
                        ? builder.trustManager(InsecureTrustManagerFactory.INSTANCE)
                                .endpointIdentificationAlgorithm(null)
                        : builder)
                .build();
    }

    /** Sends the request when the connection is established, and handles the headers of the response. */
    private final class ResponseHandler extends SimpleChannelInboundHandler<HttpObject> {

        private final HttpCheckRequest checkRequest;
        private boolean redirected;

        ResponseHandler(HttpCheckRequest checkRequest) {
            this.checkRequest = checkRequest;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.writeAndFlush(request(checkRequest));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) throws IOException {
            if (!(message instanceof HttpResponse response) || response.status().code() / 100 == 1) {
                return;
            }
            if (response.decoderResult().isFailure()) {
                throw new IOException(
                        "invalid HTTP response", response.decoderResult().cause());
            }
            int code = response.status().code();
            String location = response.headers().get(HttpHeaderNames.LOCATION);
            HttpCheckRequest next =
                    location == null || !check.followsRedirects() ? null : checkRequest.redirected(code, location);
            if (next == null) {
                status.complete(code);
            } else {
                redirected = true;
                context.close();
                send(next);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (!redirected) {
                status.completeExceptionally(new IOException("connection closed before a response was received"));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            status.completeExceptionally(cause);
        }
    }

    private FullHttpRequest request(HttpCheckRequest checkRequest) {
        URI url = checkRequest.url();
        String path = url.getRawPath() == null || url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        byte[] body = checkRequest.withBody() ? check.body().getBytes(StandardCharsets.UTF_8) : new byte[0];
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(checkRequest.method()),
                url.getRawQuery() == null ? path : path + "?" + url.getRawQuery(),
                Unpooled.wrappedBuffer(body));
        request.headers()
                .set(HttpHeaderNames.HOST, url.getRawAuthority().replaceFirst("^.*@", ""))
                .set(HttpHeaderNames.USER_AGENT, "Corrosion Health Check")
                .set(HttpHeaderNames.ACCEPT, "text/plain, text/*, */*")
                .set(HttpHeaderNames.CONNECTION, "close");
        if (url.getUserInfo() != null) {
            byte[] credentials = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
            request.headers()
                    .set(
                            HttpHeaderNames.AUTHORIZATION,
                            "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        checkRequest.headers().forEach((name, value) -> request.headers().set(name, value));
        request.headers().set(Caller.CHECK_HEADER, "true");
        if (body.length > 0) {
            HttpUtil.setContentLength(request, body.length);
        }
        return request;
    }
}
