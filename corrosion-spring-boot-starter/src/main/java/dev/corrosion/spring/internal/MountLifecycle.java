package dev.corrosion.spring.internal;

import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Ends the endless responses of a handler before the web server of the application begins to wait for them. */
public abstract class MountLifecycle implements NodeFollower {

    private final Supplier<RuntimeException> failure;
    private volatile Sinks.Empty<byte[]> stopping = Sinks.empty();
    private volatile boolean running;

    /** @param failure creates the error with which the responses end */
    protected MountLifecycle(Supplier<RuntimeException> failure) {
        this.failure = failure;
    }

    /** Returns the chunks of a response, which fail when the application stops. */
    protected final Flux<byte[]> untilStopped(Flux<byte[]> chunks) {
        return chunks.takeUntilOther(stopping.asMono());
    }

    @Override
    public void start() {
        stopping = Sinks.empty();
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        stopping.tryEmitError(failure.get());
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public int getPhase() {
        return ServerLifecycle.GRACEFUL_SHUTDOWN_PHASE + 1;
    }
}
