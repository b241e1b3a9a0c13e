package dev.corrosion.http.server;

import dev.corrosion.http.ClientSession;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Processes the requests of an HTTP/1.1 connection one after the other, or the single request of an HTTP/2 stream. Auto-read is
 * off: messages are read on demand, so at most one unprocessed message is kept. One message is also requested while a response
 * is pending, since a closed connection is only detected by reading.
 */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
final class ExchangeHandler extends ChannelInboundHandlerAdapter {

    private static final Logger log = LoggerFactory.getLogger(ExchangeHandler.class);

    private final Connections connections;
    private final boolean http2;
    private final @Nullable Semaphore uploads;

    /** This and the following fields are confined to the event loop. */
    private @Nullable ChannelHandlerContext context;

    private @Nullable ServerExchange current;

    /** Pipelined request that was received before the response to the current one was complete. */
    private @Nullable HttpRequest next;

    private boolean reading;
    private @Nullable Future<?> idle;

    /** @param uploads limit of the HTTP/2 connection; null for HTTP/1.1 */
    ExchangeHandler(Connections connections, @Nullable Semaphore uploads) {
        this.connections = connections;
        this.http2 = uploads != null;
        this.uploads = uploads;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        if (added.channel().isActive()) {
            awaitRequest();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext active) {
        if (current == null) {
            awaitRequest();
        }
    }

    private void awaitRequest() {
        if (!http2 && idle == null) {
            idle = context()
                    .executor()
                    .schedule(
                            () -> context().close(),
                            connections.options().idleTimeout().toMillis(),
                            TimeUnit.MILLISECONDS);
        }
        read();
    }

    /** Requests a message, unless one is already requested. */
    void read() {
        if (!reading && next == null) {
            reading = true;
            context().read();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object message) {
        reading = false;
        if (message instanceof HttpRequest request) {
            if (current == null) {
                begin(request);
            } else {
                next = request;
                return;
            }
        }
        ServerExchange exchange = current;
        if (message instanceof HttpContent content && exchange != null) {
            exchange.content(content);
        }
        ReferenceCountUtil.release(message);
    }

    /** Repeats the request if the received bytes were not a complete message. */
    @Override
    public void channelReadComplete(ChannelHandlerContext channel) {
        if (reading) {
            channel.read();
        }
    }

    private void begin(HttpRequest request) {
        if (idle != null) {
            idle.cancel(false);
            idle = null;
        }
        ServerExchange exchange = new ServerExchange(this, connections, context(), request, uploads);
        current = exchange;
        connections.begun(this);
        exchange.begin();
    }

    /** Continues the connection as the session of a client that the API has admitted. */
    void beginSession(Function<ClientSession.Output, ClientSession> opener) {
        SessionHandler.begin(connections, context(), opener);
        current = null;
        connections.ended(this);
    }

    /** Called when the response to the current request is complete. */
    void ended(boolean keepsAlive) {
        current = null;
        connections.ended(this);
        if (http2) {
            return; // the codec closes the stream
        }
        HttpRequest waiting = next;
        next = null;
        if (!keepsAlive) {
            context().close();
        } else if (waiting != null) {
            begin(waiting);
        } else {
            awaitRequest();
        }
    }

    /** Aborts the current response. May be called by any thread. */
    void breakOff(boolean endlessOnly) {
        context().executor().execute(() -> {
            ServerExchange exchange = current;
            if (exchange != null && (exchange.isEndless() || !endlessOnly)) {
                exchange.breakOff();
            }
        });
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        if (idle != null) {
            idle.cancel(false);
        }
        ServerExchange exchange = current;
        current = null;
        if (exchange != null) {
            connections.ended(this);
            exchange.abandon();
        }
    }

    /** Called if the client has disconnected or sent invalid data. */
    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        log.debug("Closing connection {}: {}", channel.channel(), cause.toString());
        channel.close();
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }
}
