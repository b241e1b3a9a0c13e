package dev.corrosion.spring;

import dev.corrosion.spring.internal.LatestValue;
import dev.corrosion.spring.internal.LiveStreamUse;
import dev.corrosion.spring.internal.StreamEnd;
import dev.corrosion.spring.internal.SubscriberErrors;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import reactor.core.publisher.Flux;

/**
 * Completes live streams when the application begins to stop. This happens in the first phase of the shutdown, before
 * the web server drains its requests: a stream of server-sent events counts as an active request and would delay the
 * graceful shutdown until its timeout. If the web server belongs to a child context, streams are also completed when
 * that context is closed.
 *
 * <p>A pause of the context or a reopening of the node does not end them: they go on with the node that is opened after it.
 *
 * <p>A context may be stopped and started again; streams that are subscribed to after the restart live until the next
 * stop.
 */
public final class LiveStreams implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {

    /**
     * Name of the bean that shuts a web server down gracefully, registered by Spring Boot in the context of the server.
     */
    private static final String DRAIN = "webServerGracefulShutdown";

    private LatestValue<Void> stop = new LatestValue<>();
    private volatile boolean running;
    private boolean stopped;
    private @Nullable WeakReference<ConfigurableApplicationContext> closing;

    /** Creates an instance that must be a bean to notice the stop. */
    public LiveStreams() {}

    /** Returns the stream, completed at the latest when the application begins to stop. */
    public <T> Flux<T> untilStop(Flux<T> stream) {
        // The entry tells subscriptions that they may outlast their node, since they are ended here.
        return stream.contextWrite(context -> {
                    LiveStreamUse.report(context);
                    return context.put(StreamEnd.class, StreamEnd.AT_STOP);
                })
                .takeUntilOther(Flux.defer(this::nextStop))
                .transform(SubscriberErrors::signalled);
    }

    private synchronized Flux<Void> nextStop() {
        if (running && closing != null) {
            ConfigurableApplicationContext child = closing.get();
            if (child == null || !child.isActive()) {
                renew();
            }
        }
        return stop.asFlux();
    }

    @Override
    public synchronized void start() {
        if (stopped) {
            // Streams subscribed to before the first start keep the first sink, so that they are completed at the stop,
            // too.
            renew();
        }
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        end(null);
    }

    /**
     * Handles events of this context and its children. Streams that are subscribed to while a child is closing complete
     * immediately, because clients can still connect until the server has shut down.
     */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext() instanceof ConfigurableApplicationContext context
                && context.containsLocalBean(DRAIN)) {
            end(context);
        }
    }

    private void renew() {
        stop = new LatestValue<>();
        stopped = false;
        closing = null;
    }

    private void end(@Nullable ConfigurableApplicationContext child) {
        LatestValue<Void> ending;
        synchronized (this) {
            stopped = true;
            closing = child == null ? null : new WeakReference<>(child);
            ending = stop;
        }
        ending.complete();
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
