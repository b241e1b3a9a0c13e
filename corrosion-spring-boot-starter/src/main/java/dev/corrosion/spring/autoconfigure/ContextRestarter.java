package dev.corrosion.spring.autoconfigure;

import dev.corrosion.CorrosionException;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Threads;
import dev.corrosion.internal.Ticks;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.autoconfigure.lifecycle.RestartableCorrosion;
import java.net.BindException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Pauses and restarts the context when one of its nodes needs a new actor ID, as a copy or to heal from damage, or when an {@link Error}
 * may have left state in memory incomplete. Reopening the node alone would not do: registrations, listeners and the sessions of clients
 * belong to the old one. The application's web server keeps running. Breaks the liveness if only a new process can help.
 */
final class ContextRestarter implements ApplicationListener<ApplicationEvent>, SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(ContextRestarter.class);

    private static final String RECOVERY = "Corrosion recovers from ";
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final ConfigurableApplicationContext context;
    private final List<RestartableCorrosion> nodes = new CopyOnWriteArrayList<>();
    private volatile @Nullable CorrosionClient client;

    /** Why a restart is due; null if none is. */
    private final AtomicReference<@Nullable String> due = new AtomicReference<>();

    private final AtomicBoolean broken = new AtomicBoolean();
    private volatile boolean brokenByOthers;
    private volatile Disposable checks = Disposables.disposed();
    private volatile @Nullable Thread restarting;

    /** Whether all beans have started. The runners, which follow, may be all that a job does. */
    private volatile boolean beansStarted;

    /** Number of checks in a row that have found a node that is being closed. */
    private int closing;

    /** Whether the start is over, which would fail if it found the node closed. */
    private volatile boolean started;

    ContextRestarter(ConfigurableApplicationContext context) {
        this.context = context;
    }

    RestartableCorrosion watch(RestartableCorrosion node) {
        nodes.add(node);
        node.whenRenewalIsDue(this::requestRenewal);
        return node;
    }

    CorrosionClient watch(CorrosionClient connected) {
        client = connected;
        return connected;
    }

    void requestRenewal() {
        due.set("its Corrosion node takes a new actor ID");
        renewInBackground();
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ApplicationStartedEvent start && start.getApplicationContext() == context) {
            renew(); // before the runners and the registration
            beansStarted = true;
        } else if ((event instanceof ApplicationReadyEvent ready && ready.getApplicationContext() == context)
                || (event instanceof ContextRefreshedEvent
                        && event.getSource() == context
                        && !context.containsLocalBean("springApplicationArguments"))) {
            started = true;
            renewInBackground();
        } else if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() instanceof LivenessState state
                && !equals(event.getSource())) {
            brokenByOthers = state == LivenessState.BROKEN;
        } else if (event instanceof ContextClosedEvent && event.getSource() == context) {
            synchronized (this) { // waits for a restart in progress, which would start what the shutdown has stopped
                checks.dispose(); // Spring does not stop a context whose restart has failed
                notifyAll();
            }
        }
    }

    @Override
    public void start() {
        if (!isRunning()) {
            RecoveryPolicy policy = new RecoveryPolicy(Errors.shortages());
            checks = Ticks.every(new Pool("corrosion-recovery", 1, 1), RecoveryPolicy.INTERVAL, () -> check(policy));
        }
    }

    /** The checks go on during a pause of this class, which may hang. */
    @Override
    public void stop() {
        if (!Thread.holdsLock(this)) {
            checks.dispose();
        }
    }

    @Override
    public boolean isRunning() {
        return !checks.isDisposed();
    }

    /** The node depends on this bean, so Spring would stop the node and its users as early as this bean. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    /** Polls, since a thread without memory cannot notify anybody. */
    private void check(RecoveryPolicy policy) {
        Throwable failure = nodes.stream()
                .flatMap(node -> node.threadFailure().stream())
                .findFirst()
                .orElse(null);
        closing = isRestarting() && nodes.stream().anyMatch(RestartableCorrosion::isLeftOpen) ? closing + 1 : 0;
        RecoveryPolicy.Step step = policy.check(Errors.shortages(), failure != null, canRestart(failure != null));
        if (Errors.lostClass() != null) {
            giveUp("a class that it needs was initialized while the heap was full", Errors.lostClass());
        } else if (closing > RecoveryPolicy.PATIENCE) {
            giveUp("its node cannot be closed", failure);
        } else if (step == RecoveryPolicy.Step.GIVE_UP) {
            giveUp("its node has failed, and memory keeps running out", failure);
        } else if (step == RecoveryPolicy.Step.RESTART) {
            due.set(RECOVERY
                    + (failure == null
                            ? OutOfMemoryError.class.getName()
                            : failure.getClass().getName()));
            startThread();
        }
    }

    /** A restart that fails leaves the application's beans stopped, and any restart can fail a runner that uses the node. */
    private boolean canRestart(boolean failed) {
        CorrosionClient connected = client;
        return (started || (failed && beansStarted))
                && !isRestarting()
                && nodes.stream().noneMatch(RestartableCorrosion::hasDiskFailure)
                && (connected == null || connected.connection().agent().isPresent());
    }

    private boolean isRestarting() {
        Thread thread = restarting;
        return thread != null && thread.isAlive();
    }

    /** Logs no stack trace, since the classes for that may be the lost ones. */
    private void giveUp(String why, @Nullable Throwable cause) {
        if ((started || beansStarted) && !broken.get()) {
            CorrosionException failure = new CorrosionException(
                    "Corrosion cannot recover in this process, because " + why
                            + (cause == null ? "" : " (" + cause + ")"),
                    cause);
            nodes.forEach(node -> node.failed(failure));
            try {
                log.error("{}. The liveness is broken: restart the application", failure.getMessage());
            } finally {
                AvailabilityChangeEvent.publish(context, this, LivenessState.BROKEN);
                broken.set(true);
            }
        }
    }

    private void renewInBackground() {
        if (started && due.get() != null) {
            startThread();
        }
    }

    private void startThread() {
        // The stopped servers may have been all that kept the JVM alive.
        Thread thread = Threads.lasting("corrosion-restart").newThread(this::renewUntilDone);
        thread.start();
        restarting = thread;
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
        String reason = due.getAndSet(null);
        if (context.isClosed() || reason == null) {
            return true;
        }
        try {
            log.warn("Pausing and restarting the application context, so that {}", reason);
            nodes.forEach(node -> node.threadFailure().ifPresent(node::failed)); // health stays DOWN while it is closed

            // Servers of Corrosion outlast a pause, but their sessions must end with the node.
            context.getBeansOfType(SmartLifecycle.class, false, false).values().stream()
                    .filter(bean -> bean.getClass().getName().startsWith("dev.corrosion."))
                    .filter(bean -> !bean.isPauseable() && bean.isRunning() && !(bean instanceof LiveStreams))
                    .sorted(Comparator.comparingInt(SmartLifecycle::getPhase).reversed())
                    .forEach(SmartLifecycle::stop);
            nodes.forEach(RestartableCorrosion::beforeRenewal);
            context.pause();
            context.restart();
            if (broken.getAndSet(false) && Errors.lostClass() == null && !brokenByOthers) {
                AvailabilityChangeEvent.publish(context, this, LivenessState.CORRECT);
            }
            if (reason.startsWith(RECOVERY)) {
                nodes.forEach(node -> node.reportIncident(
                        "recovery", "the application context was restarted, so that " + reason + ": see the log"));
            }
            return true;
        } catch (RuntimeException | Error e) {
            due.set(reason);
            Errors.awaitRoom(e);
            nodes.stream().filter(node -> !node.isRunning()).forEach(node -> node.failed(e));
            if (nodes.stream().anyMatch(RestartableCorrosion::isLeftOpen)
                    || Errors.hasCause(e, cause -> cause instanceof LinkageError || cause instanceof BindException)) {
                giveUp("the application context does not start again", e);
            }
            log.error("Failed to restart the application context; retrying every {} s", RETRY.toSeconds(), e);
            return false;
        }
    }
}
