package dev.corrosion.spring.webflux;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.atomic.AtomicLong;
import org.reactivestreams.Publisher;
import org.springframework.core.io.buffer.DataBuffer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;

/** Requests the events of a response one by one, and only while its socket takes what was written. */
final class SocketPacer {

    /** Bytes after which the socket is looked at, which costs a hand-over to its thread. */
    private static final int STEP_BYTES = 64 << 10;

    private final Channel channel;
    private final AtomicLong unchecked = new AtomicLong();

    SocketPacer(Channel channel) {
        this.channel = channel;
    }

    Flux<Publisher<DataBuffer>> pace(Flux<? extends Publisher<? extends DataBuffer>> events) {
        return events.concatMap(this::untilWritten, 0);
    }

    /** Emits the event, and completes when there is room for the next one. */
    private Flux<Publisher<DataBuffer>> untilWritten(Publisher<? extends DataBuffer> event) {
        Sinks.Empty<Void> taken = Sinks.empty();
        Publisher<DataBuffer> counted = Flux.<DataBuffer>from(event)
                .doOnNext(buffer -> unchecked.addAndGet(buffer.readableByteCount()))
                .doOnTerminate(taken::tryEmitEmpty);
        return Flux.just(counted).concatWith(taken.asMono().then(Mono.defer(this::room)));
    }

    private Mono<Publisher<DataBuffer>> room() {
        if (unchecked.get() < STEP_BYTES) {
            return Mono.empty();
        }
        unchecked.set(0);
        // This task follows those that write the event.
        return Mono.create(sink -> channel.eventLoop().execute(() -> {
            if (channel.isWritable()) {
                sink.success();
            } else if (channel.isActive()) { // otherwise the server cancels the response
                Waiter waiter = new Waiter(sink);
                channel.pipeline().addFirst(waiter);
                sink.onDispose(() -> channel.eventLoop().execute(waiter::remove));
            }
        }));
    }

    private final class Waiter extends ChannelInboundHandlerAdapter {

        private final MonoSink<?> sink;

        Waiter(MonoSink<?> sink) {
            this.sink = sink;
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            context.fireChannelWritabilityChanged();
            if (channel.isWritable()) {
                sink.success();
            }
        }

        void remove() {
            if (channel.pipeline().context(this) != null) {
                channel.pipeline().remove(this);
            }
        }
    }
}
