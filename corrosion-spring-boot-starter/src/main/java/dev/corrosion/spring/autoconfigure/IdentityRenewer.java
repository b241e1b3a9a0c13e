package dev.corrosion.spring.autoconfigure;

import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.autoconfigure.lifecycle.RestartableCorrosion;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Pauses and restarts the context when one of its nodes needs a new actor ID, as a copy or to heal from damage. Reopening the node alone would not do: registrations,
 * listeners and the sessions of clients belong to the old ID. The application's web server keeps running.
 */
final class IdentityRenewer implements ApplicationListener<ApplicationEvent> {

    private static final Logger log = LoggerFactory.getLogger(IdentityRenewer.class);

    private static final Duration RETRY = Duration.ofSeconds(5);

    private final ConfigurableApplicationContext context;
    private final List<RestartableCorrosion> nodes = new CopyOnWriteArrayList<>();
    private final AtomicBoolean due = new AtomicBoolean();

    /** Whether the start is over, which would fail if it found the node closed. */
    private volatile boolean started;

    IdentityRenewer(ConfigurableApplicationContext context) {
        this.context = context;
    }

    RestartableCorrosion watch(RestartableCorrosion node) {
        nodes.add(node);
        node.whenRenewalIsDue(this::requestRenewal);
        return node;
    }

    void requestRenewal() {
        due.set(true);
        renewInBackground();
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ApplicationStartedEvent start && start.getApplicationContext() == context) {
            renew(); // before the runners and the registration
        } else if ((event instanceof ApplicationReadyEvent ready && ready.getApplicationContext() == context)
                || (event instanceof ContextRefreshedEvent
                        && event.getSource() == context
                        && !context.containsLocalBean("springApplicationArguments"))) {
            started = true;
            renewInBackground();
        } else if (event instanceof ContextClosedEvent && event.getSource() == context) {
            synchronized (this) { // waits for a restart in progress, which would start what the shutdown has stopped
                notifyAll();
            }
        }
    }

    private void renewInBackground() {
        if (started && due.get()) {
            Thread thread = new Thread(this::renewUntilDone, "corrosion-identity");
            thread.setDaemon(false); // the stopped servers may have been all that kept the JVM alive
            thread.start();
        }
    }

    private synchronized void renewUntilDone() {
        try {
            while (!renew()) {
                wait(RETRY.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false after a failure, which health shows since the node is closed or has a problem. */
    private synchronized boolean renew() {
        if (context.isClosed() || !due.getAndSet(false)) {
            return true;
        }
        log.warn("Pausing and restarting the application context, so that its Corrosion node takes a new actor ID");
        try {
            // Servers of Corrosion outlast a pause, but their sessions must end with the node.
            context.getBeansOfType(SmartLifecycle.class, false, false).values().stream()
                    .filter(bean -> bean.getClass().getName().startsWith("dev.corrosion."))
                    .filter(bean -> !bean.isPauseable() && bean.isRunning() && !(bean instanceof LiveStreams))
                    .sorted(Comparator.comparingInt(SmartLifecycle::getPhase).reversed())
                    .forEach(SmartLifecycle::stop);
            nodes.forEach(RestartableCorrosion::beforeRenewal);
            context.pause();
            context.restart();
            return true;
        } catch (RuntimeException e) {
            log.error("Failed to restart the application context; retrying every {} s", RETRY.toSeconds(), e);
            due.set(true);
            return false;
        }
    }
}
