package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import dev.corrosion.spring.internal.NodeFollower;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Ties manual registrations to the lifecycle of the application: removes them before the web server drains, and
 * restores them if the context is started again. Stops after {@link CorrosionAutoServiceRegistration}, which manages
 * its own registrations. When the node is reopened, that bean keeps running, and this one takes all instances along.
 */
@Internal
public final class HandMadeRegistrations implements NodeFollower {

    private static final Logger log = LoggerFactory.getLogger(HandMadeRegistrations.class);

    private final CorrosionServiceRegistry registry;
    private final RegistrationRules rules;
    private volatile boolean running;

    /** Manages the registrations of a registry. */
    public HandMadeRegistrations(CorrosionServiceRegistry registry, RegistrationRules rules) {
        this.registry = registry;
        this.rules = rules;
    }

    @Override
    public void start() {
        running = true;
        registry.resume();
    }

    @Override
    public void stop() {
        suspend();
    }

    @Override
    public void stop(Runnable callback) {
        Duration remainingDelay = suspend();
        if (remainingDelay.isZero()) {
            callback.run();
        } else {
            Mono.delay(remainingDelay).doFinally(signal -> callback.run()).subscribe();
        }
    }

    /** Never throws, since a failing database must not prevent the shutdown. */
    private Duration suspend() {
        running = false;
        long startNanos = System.nanoTime();
        try {
            ApplicationRows.DeregistrationResult result =
                    registry.suspend(!rules.deregister(), rules.deregisterDelay());
            return rules.remainingDelay(result, Duration.ofNanos(System.nanoTime() - startNanos));
        } catch (RuntimeException e) {
            log.warn("Failed to deregister the remaining instances; retrying when the registry is closed", e);
            return Duration.ZERO;
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Between {@link CorrosionAutoServiceRegistration} and the web server. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 1;
    }
}
