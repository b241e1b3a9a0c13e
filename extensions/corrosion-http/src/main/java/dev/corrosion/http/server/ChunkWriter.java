package dev.corrosion.http.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.BaseSubscriber;

/**
 * Writes the chunks of a response. The next chunk is requested when the previous one was written to the socket, so a slow client
 * slows down the source and nothing is buffered. The connection is aborted if a client does not read for too long.
 */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
final class ChunkWriter extends BaseSubscriber<byte[]> {

    private static final Logger log = LoggerFactory.getLogger(ChunkWriter.class);

    private final ChannelHandlerContext context;
    private final Duration timeout;
    private final Runnable written;
    private final Ending ending;

    /** Future of the last chunk. Accessed on the event loop only. */
    private @Nullable ChannelFuture last;

    /**
     * @param timeout maximum time for writing a chunk
     * @param written called on the event loop when the response is complete
     * @param ending how the end of the body is signalled
     */
    ChunkWriter(ChannelHandlerContext context, Duration timeout, Runnable written, Ending ending) {
        this.context = context;
        this.timeout = timeout;
        this.written = written;
        this.ending = ending;
    }

    /** Writes the headers. Called on the event loop before this is subscribed. */
    void begin(HttpResponse head) {
        context.writeAndFlush(head);
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        request(1);
    }

    @Override
    protected void hookOnNext(byte[] chunk) {
        context.executor().execute(() -> write(chunk));
    }

    private void write(byte[] chunk) {
        ChannelFuture writing = context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(chunk)));
        last = writing;
        if (!writing.isDone()) {
            Future<?> deadline = context.executor().schedule(this::cutOff, timeout.toMillis(), TimeUnit.MILLISECONDS);
            writing.addListener(done -> deadline.cancel(false));
        }
        writing.addListener(done -> {
            if (done.isSuccess()) {
                request(1);
            } else {
                cancel();
            }
        });
    }

    private void cutOff() {
        log.debug("Aborting response on {}: the client has not read for {}", context.channel(), timeout);
        cancel();
        ending.breakOff(context.channel());
    }

    @Override
    protected void hookOnComplete() {
        context.executor().execute(() -> {
            ChannelFuture end = context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
            end.addListener(done -> {
                if (ending != Ending.CONNECTION) {
                    written.run();
                } else {
                    context.close();
                }
            });
        });
    }

    /** Aborts the response after the pending chunk, which usually contains the reason. */
    @Override
    protected void hookOnError(@Nullable Throwable error) {
        log.debug("Aborting response on {}: {}", context.channel(), String.valueOf(error));
        context.executor().execute(() -> {
            ChannelFuture writing = last;
            if (writing == null) {
                ending.breakOff(context.channel());
            } else {
                writing.addListener(done -> ending.breakOff(context.channel()));
            }
        });
    }
}
