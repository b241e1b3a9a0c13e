package dev.corrosion.http.server;

import dev.corrosion.http.ApiException;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.memory.HeapMeter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Body of a request. It is read on demand: when the API asks for it, which starts the request timeout, or when the response is
 * written, in which case it is discarded. Confined to the event loop, except for subscribing.
 */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
final class RequestBody {

    /** Maximum number of bytes that are read and discarded. */
    private static final long MAX_DISCARDED = 1 << 20;

    /** Memory for decoding a body, as a multiple of its size. */
    static final int DECODING = 5;

    private final HeapMeter meter = new HeapMeter();
    private final ExchangeHandler owner;
    private final ChannelHandlerContext context;
    private final HttpRequest request;
    private final Duration timeout;
    private final @Nullable Semaphore uploads;
    private final CompositeByteBuf collected;
    private long maxBytes;
    private long discarded;
    private long size;

    /** Told when the body has ended, since most clients read no response before. */
    private @Nullable HeapFullException refusal;

    private boolean complete;
    private boolean discarding;
    private @Nullable MonoSink<byte[]> reader;
    private @Nullable Future<?> deadline;

    /** @param uploads limit of the HTTP/2 connection; null for HTTP/1.1, which has one request at a time */
    RequestBody(
            ExchangeHandler owner,
            ChannelHandlerContext context,
            HttpRequest request,
            Duration timeout,
            @Nullable Semaphore uploads) {
        this.owner = owner;
        this.context = context;
        this.request = request;
        this.timeout = timeout;
        this.uploads = uploads;
        this.collected = Unpooled.compositeBuffer(1024);
    }

    /** Whether the headers declare that there is no body. */
    boolean isEmpty() {
        return !HttpUtil.isTransferEncodingChunked(request) && HttpUtil.getContentLength(request, 0L) == 0;
    }

    /** Whether the whole body has been received. */
    boolean isComplete() {
        return complete;
    }

    EventExecutor eventLoop() {
        return context.executor();
    }

    Mono<byte[]> read(long limit) {
        return Mono.create(sink -> context.executor().execute(() -> begin(sink, limit)));
    }

    private void begin(MonoSink<byte[]> sink, long limit) {
        maxBytes = limit;
        if (discarding) {
            sink.error(ApiException.bodyIncomplete());
        } else if (HttpUtil.getContentLength(request, 0L) > limit || collected.readableBytes() > limit) {
            sink.error(ApiException.bodyTooLarge(limit));
        } else if (complete) {
            deliver(sink);
        } else if (uploads != null && !uploads.tryAcquire()) {
            sink.error(ApiException.overloaded(
                    "too many unfinished request bodies on this connection: complete some of them first"));
        } else {
            reader = sink;
            deadline = context.executor()
                    .schedule(() -> fail(ApiException.bodyIncomplete()), timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (HttpUtil.is100ContinueExpected(request)) {
                context.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
            owner.read();
        }
    }

    /** Processes received content. The caller releases it. */
    void received(HttpContent content) {
        ByteBuf bytes = content.content();
        complete = complete || content instanceof LastHttpContent;
        if (!content.decoderResult().isSuccess()) {
            fail(ApiException.bodyIncomplete());
            context.close();
        } else if (discarding) {
            discarded += bytes.readableBytes();
            if (!complete && discarded < MAX_DISCARDED) {
                owner.read();
            }
        } else if (reader != null && size + bytes.readableBytes() > maxBytes) {
            fail(ApiException.bodyTooLarge(maxBytes));
        } else {
            keep(bytes);
            collect();
        }
    }

    private void collect() {
        MonoSink<byte[]> sink = reader;
        if (sink == null) {
            return;
        }
        if (complete) {
            end();
            deliver(sink);
        } else {
            owner.read();
        }
    }

    private void keep(ByteBuf bytes) {
        size += bytes.readableBytes();
        if (refusal != null) {
            return;
        }
        try {
            meter.reserve(bytes.readableBytes());
            collected.addComponent(true, Unpooled.copiedBuffer(bytes)); // frees the direct memory of the read
        } catch (HeapFullException e) {
            refusal = e;
            collected.skipBytes(collected.readableBytes()).discardReadComponents();
            meter.close();
        }
    }

    private void deliver(MonoSink<byte[]> sink) {
        if (refusal != null) {
            sink.error(refusal);
            return;
        }
        try (meter) {
            meter.reserve(DECODING * size);
            sink.success(take());
        } catch (HeapFullException e) {
            sink.error(e);
        }
    }

    private byte[] take() {
        byte[] bytes = ByteBufUtil.getBytes(collected);
        collected.release();
        discarding = true;
        return bytes;
    }

    private void fail(ApiException error) {
        MonoSink<byte[]> sink = reader;
        end();
        if (sink != null) {
            sink.error(error);
        }
    }

    private void end() {
        if (reader != null && uploads != null) {
            uploads.release();
        }
        reader = null;
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    /** Discards what was received and what is still to come. */
    void discard() {
        abandon();
        owner.read();
    }

    /** Discards what was received. Called alone if nothing more can be received. */
    void abandon() {
        meter.close();
        end();
        if (!discarding) {
            discarding = true;
            collected.release();
        }
    }
}
