package dev.corrosion.node.runtime;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.transport.ExchangeResponder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Response that consists of many frames. The executor reads a frame, the rate limiter delays it, and when the transport
 * has sent it, the executor reads the next one. No thread is occupied in between.
 */
public final class StreamedResponse {

    private static final NodeLog log = new NodeLog(StreamedResponse.class);

    /** Time limit for sending one frame. */
    static final Duration SEND_TIMEOUT = Duration.ofSeconds(20);

    private final EventLoop loop;
    private final Executor executor;
    private final RateLimiter pace;
    private final Source source;
    private final Supplier<CompletableFuture<Void>> durable;
    private final ExchangeResponder responder;
    private final Consumer<StreamedResponse> whenOver;
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile long frames;

    /** How many of two things the next step still waits for: the sending of a frame, and {@link Source#readAhead}. */
    private final AtomicInteger awaited = new AtomicInteger();

    /** Source of the frames, called by one thread at a time. */
    public interface Source extends AutoCloseable {

        /** Returns the messages of the next frame, or null at the end. An exception aborts the response. */
        @Nullable List<Message> next();

        /** May prepare the next frame while the last one is being sent. An exception aborts the response. */
        default void readAhead() {}

        default byte[] encode(Message message) {
            return Wire.encode(message);
        }

        /** Called once, when the response has ended. */
        @Override
        default void close() {}
    }

    /** Creates the response to one request. */
    public StreamedResponse(
            EventLoop loop,
            Executor executor,
            RateLimiter pace,
            Source source,
            Supplier<CompletableFuture<Void>> durable,
            ExchangeResponder responder,
            Consumer<StreamedResponse> whenOver) {
        this.loop = loop;
        this.executor = executor;
        this.pace = pace;
        this.source = source;
        this.durable = durable;
        this.responder = responder;
        this.whenOver = whenOver;
    }

    /** Starts or continues. Any thread. */
    public void next() {
        try {
            executor.execute(this::step);
        } catch (RuntimeException e) {
            end(e);
        }
    }

    /** Aborts the response. Any thread. */
    public void stop() {
        end(new CancellationException("stopped"));
    }

    private void step() {
        try {
            if (over.get()) {
                return;
            }
            List<Message> messages = source.next();
            if (messages == null) {
                end(null);
                return;
            }
            awaited.set(2);
            sendWhenDurable(messages);
            source.readAhead();
            nextIfReady();
        } catch (RuntimeException e) {
            end(e);
        }
    }

    private void nextIfReady() {
        if (awaited.decrementAndGet() == 0) {
            next();
        }
    }

    /**
     * Frames may show local writes that are not on disk yet. After a power failure these writes would never have
     * existed, but the peer would consider what they overwrote as gone (rule V7).
     */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void sendWhenDurable(List<Message> messages) {
        CompletableFuture<Void> held = durable.get();
        if (held.isDone()) {
            send(messages);
            return;
        }
        loop.schedule(SEND_TIMEOUT, () -> held.cancel(false));
        held.whenComplete((done, givenUp) -> {
            if (givenUp == null) {
                loop.execute(() -> send(messages));
            } else {
                end(new TimeoutException("local writes were not on disk within " + SEND_TIMEOUT));
            }
        });
    }

    private void send(List<Message> messages) {
        List<byte[]> encoded = messages.stream().map(source::encode).toList();
        long bytes = encoded.stream().mapToLong(frame -> frame.length).sum();
        Duration wait = pace.toSend(bytes, loop.now());
        if (wait.isZero()) {
            transmit(encoded);
        } else {
            loop.schedule(wait, () -> transmit(encoded));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void transmit(List<byte[]> encoded) {
        if (over.get()) {
            return;
        }
        CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);
        for (byte[] bytes : encoded) {
            sent = CompletableFuture.allOf(sent, responder.send(bytes).toCompletableFuture());
        }
        long frame = frames + 1;
        frames = frame;
        loop.schedule(SEND_TIMEOUT, () -> {
            if (frames == frame) {
                end(new TimeoutException("the peer did not accept a frame within " + SEND_TIMEOUT));
            }
        });
        sent.whenComplete((done, failure) -> {
            frames = frame + 1;
            if (failure != null) {
                end(failure);
            } else {
                nextIfReady();
            }
        });
    }

    private void end(@Nullable Throwable failure) {
        if (!over.compareAndSet(false, true)) {
            return;
        }
        if (failure == null) {
            responder.end();
        } else {
            log.debug("Aborted a response: {}", failure.toString());
            responder.fail();
        }
        source.close();
        whenOver.accept(this);
    }
}
