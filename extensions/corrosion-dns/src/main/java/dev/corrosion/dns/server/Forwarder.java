package dev.corrosion.dns.server;

import dev.corrosion.dns.message.Query;
import dev.corrosion.dns.message.ResponseCode;
import dev.corrosion.dns.message.ResponseWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Looks up other names at the configured servers, one after the other until one answers. Used on the event loop only.
 */
final class Forwarder {

    /** Maximum number of queries at a time. Each has a socket, so that its port is as random as its ID. */
    static final int MAX_QUERIES = 256;

    /** Position of the byte with the code in a response, and its bits. */
    private static final int FLAGS_END = 3;

    private static final int MAX_CODE = 15;

    private final EventLoopGroup eventLoop;
    private final List<InetSocketAddress> servers;
    private final Duration timeout;
    private final ResponseCounts counts;
    private final SecureRandom random = new SecureRandom();
    private int running;

    /** Index of the server that answered last, which is asked first. */
    private int preferred;

    /** @param timeout time to wait for the response of each server */
    Forwarder(EventLoopGroup eventLoop, List<InetSocketAddress> servers, Duration timeout, ResponseCounts counts) {
        this.eventLoop = eventLoop;
        this.servers = servers;
        this.timeout = timeout;
        this.counts = counts;
    }

    /**
     * Forwards a query.
     *
     * @param message the query as it was received
     * @param byTcp whether to forward it by TCP, since the response may be too large for UDP
     * @param client receives the response, or one with an error if there is none
     */
    void forward(Query query, ByteBuf message, boolean byTcp, Consumer<ByteBuf> client) {
        if (running >= MAX_QUERIES) {
            client.accept(failure(query));
            return;
        }
        running++;
        ask(0, query, ByteBufUtil.getBytes(message), byTcp, client);
    }

    private void ask(int attempt, Query query, byte[] message, boolean byTcp, Consumer<ByteBuf> client) {
        if (attempt == servers.size()) {
            running--;
            client.accept(failure(query));
            return;
        }
        int server = (preferred + attempt) % servers.size();
        int id = random.nextInt(1 << Short.SIZE);
        ByteBuf forwarded = Unpooled.copiedBuffer(message).setShort(0, id);
        new ForwardedQuery(id, query, byTcp ? TcpFrames.withLength(forwarded) : forwarded, response -> {
                    if (response == null) {
                        ask(attempt + 1, query, message, byTcp, client);
                    } else {
                        running--;
                        preferred = server;
                        counts.add(response.getByte(FLAGS_END) & MAX_CODE);
                        client.accept(response);
                    }
                })
                .start(eventLoop, servers.get(server), byTcp, timeout);
    }

    private ByteBuf failure(Query query) {
        ByteBuf response = Unpooled.buffer(Query.Edns.MIN_PAYLOAD_BYTES);
        ResponseWriter writer = new ResponseWriter(response, query, Query.Edns.MIN_PAYLOAD_BYTES);
        writer.recursionAvailable();
        writer.finish(ResponseCode.SERVER_FAILURE);
        counts.add(ResponseCode.SERVER_FAILURE);
        return response;
    }
}
