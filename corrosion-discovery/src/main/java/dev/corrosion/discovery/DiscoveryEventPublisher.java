package dev.corrosion.discovery;

import dev.corrosion.Internal;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.internal.NodeFollower;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ApplicationEventPublisher;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/**
 * Publishes changes of the catalogue as application events: a {@link ServiceChangedEvent} for each changed service,
 * then one {@link HeartbeatEvent}, on which Spring Cloud Gateway rebuilds its routes. Changes of instances that
 * callers do not get cause only the heartbeat, for Spring Boot Admin. The value of the heartbeat
 * increases only with a change, so that routes are not rebuilt needlessly. Listeners are called in order on a dedicated
 * thread.
 *
 * <p>Runs in the phase of the node, which starts first and stops last, so that requests in progress during shutdown
 * still find instances.
 */
@Internal
public final class DiscoveryEventPublisher implements NodeFollower {

    private static final Logger log = LoggerFactory.getLogger(DiscoveryEventPublisher.class);

    private final CorrosionDiscovery discovery;
    private final ApplicationEventPublisher publisher;
    private final boolean registers;
    private final AtomicLong changes = new AtomicLong();
    private volatile InstanceIndex published;
    private @Nullable Scheduler eventScheduler;
    private @Nullable Disposable subscription;

    /**
     * Creates a publisher, which publishes while it is running.
     *
     * @param registers whether this application registers itself. If not, this publishes an {@link
     *     InstanceRegisteredEvent} at the start, which Spring Cloud's discovery health waits for
     */
    public DiscoveryEventPublisher(
            CorrosionDiscovery discovery, ApplicationEventPublisher publisher, boolean registers) {
        this.discovery = discovery;
        this.publisher = publisher;
        this.registers = registers;
        this.published = discovery.catalog();
    }

    @Override
    public synchronized void start() {
        if (!isRunning()) {
            // A scheduler whose threads may block: listeners do, such as Spring Cloud Gateway when it reloads its
            // routes.
            Scheduler scheduler = Pool.scheduler("corrosion-discovery", 1);
            eventScheduler = scheduler;
            subscription = discovery.changesSince(published, scheduler).subscribe(this::publish);
            if (!registers) {
                publish(new InstanceRegisteredEvent<>(this, discovery));
            }
        }
    }

    @Override
    public synchronized void stop() {
        if (subscription != null && eventScheduler != null) {
            subscription.dispose();
            eventScheduler.dispose();
            subscription = null;
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return subscription != null;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    private void publish(CorrosionDiscovery.CatalogChange step) {
        published = step.catalog();
        step.changes().forEach(this::publish);
        publish(new HeartbeatEvent(discovery, changes.incrementAndGet()));
    }

    /** A failing listener must not prevent this and later events from being published. */
    private void publish(Object event) {
        try {
            publisher.publishEvent(event);
        } catch (Throwable e) {
            log.error("Listener failed to handle {}", event, e);
        }
    }
}
