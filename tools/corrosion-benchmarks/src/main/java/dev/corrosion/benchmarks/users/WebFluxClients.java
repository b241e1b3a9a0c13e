package dev.corrosion.benchmarks.users;

import dev.corrosion.Corrosion;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Nodes;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Process of {@link WebFluxBenchmark} with the node that writes, and with the clients, which share one thread. */
public final class WebFluxClients implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "webflux-clients";

    private final Path directory;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ChannelGroup connections = new DefaultChannelGroup(loop.next());
    private @Nullable Corrosion node;
    private @Nullable Chat chat;
    private @Nullable Audience<String> audience;

    public WebFluxClients(Path directory) {
        this.directory = directory;
    }

    @Override
    public String answer(String question, List<String> words) throws InterruptedException {
        return switch (question) {
            case "open" -> {
                node = Corrosion.open(
                        Nodes.options(directory, Chat.SCHEMA, words).build());
                yield Nodes.address(node);
            }
            case "fill" -> {
                chat = new Chat(Nodes.opened(node), Integer.parseInt(words.get(0)));
                yield "ok";
            }
            case "connect" ->
                connect(
                        Integer.parseInt(words.get(0)),
                        words.size() > 3 ? words.get(3) : "/rooms/",
                        new Audience<>(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2))));
            case "disconnect" -> disconnect();
            case "write" -> Writes.answer(Nodes.opened(chat), Nodes.opened(audience), words);
            case "verify" -> Nodes.opened(audience).verify(this::rightEvent);
            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    /** Replaces all connections, and waits for the first event of each. */
    @SuppressWarnings("FutureReturnValueIgnored") // the listener has the outcome
    private String connect(int port, String path, Audience<String> pages) throws InterruptedException {
        disconnect();
        audience = pages;
        for (int page = 0; page < pages.pages(); page++) {
            ChannelFuture connecting = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .handler(new Client(path, pages, page))
                    .connect("127.0.0.1", port);
            connecting.addListener(result -> {
                if (result.isSuccess()) {
                    connections.add(connecting.channel());
                } else {
                    pages.fail(result.cause());
                }
            });
        }
        pages.awaitResults();
        return "ok";
    }

    @SuppressWarnings("FutureReturnValueIgnored") // sync() throws
    private String disconnect() throws InterruptedException {
        connections.close().sync();
        return "ok";
    }

    private String rightEvent(int room) {
        return Nodes.opened(node).query(UserQuery.LATEST.of(room)).stream()
                .map(row -> "{\"id\":" + row.get(0) + ",\"at\":" + row.get(1) + ",\"text\":\"" + row.get(2) + "\"}")
                .collect(Collectors.joining(",", "data:[", "]"));
    }

    /** Reads the events of one page. It parses only the first message of each, to leave the processors to the application. */
    private static final class Client extends SimpleChannelInboundHandler<HttpObject> {

        private static final String END = "\n\n";
        private static final String AT = "\"at\":";

        private final String path;
        private final Audience<String> audience;
        private final int page;
        private final StringBuilder received = new StringBuilder();

        Client(String path, Audience<String> audience, int page) {
            this.path = path;
            this.audience = audience;
            this.page = page;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection
        public void channelActive(ChannelHandlerContext context) {
            context.pipeline().addFirst(new HttpResponseDecoder());
            String request = "GET " + path + audience.roomOf(page)
                    + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept: text/event-stream\r\n\r\n";
            context.writeAndFlush(Unpooled.copiedBuffer(request, StandardCharsets.US_ASCII));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (part instanceof HttpResponse response && !response.status().equals(HttpResponseStatus.OK)) {
                throw new BenchmarkException("the application has answered " + response.status());
            } else if (part instanceof LastHttpContent) {
                throw new BenchmarkException("the application has ended a stream");
            } else if (part instanceof HttpContent content) {
                received.append(content.content().toString(StandardCharsets.ISO_8859_1));
                for (int end = received.indexOf(END); end >= 0; end = received.indexOf(END)) {
                    String event = received.substring(0, end);
                    received.delete(0, end + END.length());
                    if (event.startsWith(":")) {
                        continue; // a heartbeat
                    }
                    int at = event.indexOf(AT) + AT.length();
                    audience.show(page, event, Long.parseLong(event.substring(at, event.indexOf(',', at))));
                }
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            audience.fail(new BenchmarkException("a connection was closed"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            audience.fail(cause);
        }
    }
}
