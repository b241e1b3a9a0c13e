package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.internal.AgentSession;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Threads;
import dev.corrosion.internal.Ticks;
import dev.corrosion.spring.internal.NodeFollower;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Reopens the nodes of a context when one needs a new actor ID, or when an {@link Error} has ended Corrosion's own work. Only each
 * {@link NodeFollower} stops and starts with them. Breaks the liveness while the nodes cannot be opened.
 */
public final class NodeSupervisor implements ApplicationListener<ApplicationEvent>, SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(NodeSupervisor.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofSeconds(5);

    /** Checks without a lack of memory before a node is reopened, which needs memory itself. */
    private static final int CALM = 2;

    /** Checks from one recovery to the next, in case the error returns. */
    private static final int PAUSE = 10;

    /** Checks for which a failed node may wait for memory, or for its close. */
    private static final int PATIENCE = 180;

    enum Phase {
        /** The beans are starting, and would fail if they found the node closed. */
        STARTING,
        /** The runners may use the node, so it is reopened only if it has failed or refuses clients. */
        RUNNERS,
        OPEN,
        REOPENING,
        CLOSED
    }

    private final ConfigurableApplicationContext context;
    private final Corrosion corrosion;

    /** The followers that must be started again, in that order. Guarded by this. */
    private final Deque<SmartLifecycle> stopped = new ArrayDeque<>();

    private volatile Phase ofApplication = Phase.STARTING;
    private volatile Thread reopening = new Thread();
    private volatile Disposable checks = Disposables.disposed();

    private volatile @Nullable Throwable failure;
    private volatile boolean broken;
    private volatile boolean brokenByOthers;

    // Only for the checks.
    private long shortages;
    private int delay;
    private int stuck;

    public NodeSupervisor(ConfigurableApplicationContext context, Corrosion corrosion) {
        this.context = context;
        this.corrosion = corrosion;
    }

    /** Is empty for the client of an agent, which has only followers. */
    private Stream<RestartableCorrosion> nodes() {
        return corrosion instanceof RestartableCorrosion own ? own.all() : Stream.empty();
    }

    Phase phase() {
        return reopening.isAlive() ? Phase.REOPENING : isRunning() ? ofApplication : Phase.CLOSED;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ApplicationStartedEvent start && start.getApplicationContext() == context) {
            if (nodes().anyMatch(RestartableCorrosion::needsNewId)) {
                reopen(); // before the runners and the registration
            }
            ofApplication = Phase.RUNNERS;
        } else if ((event instanceof ApplicationReadyEvent ready && ready.getApplicationContext() == context)
                || (event instanceof ContextRefreshedEvent
                        && event.getSource() == context
                        && !context.containsLocalBean("springApplicationArguments"))) {
            ofApplication = Phase.OPEN;
        } else if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() instanceof LivenessState state
                && !equals(event.getSource())) {
            brokenByOthers = state == LivenessState.BROKEN;
            broken &= brokenByOthers;
        } else if (event instanceof ContextClosedEvent && event.getSource() == context) {
            stop(); // before Spring stops the followers, which a reopening in progress would start again
        }
    }

    @Override
    public void start() {
        if (!isRunning()) {
            shortages = Errors.shortages();
            checks = Ticks.every(new Pool("corrosion-recovery", 1, 1), CHECK_INTERVAL, this::check);
        }
    }

    @Override
    public synchronized void stop() {
        checks.dispose();
        notifyAll();
    }

    @Override
    public boolean isRunning() {
        return !checks.isDisposed();
    }

    /** Polls, since a thread without memory cannot notify anybody. */
    private void check() {
        Phase phase = phase();
        delay = Math.max(0, delay - 1);
        if (phase != Phase.REOPENING) {
            long seen = Errors.shortages();
            if (seen != shortages) {
                fail(new OutOfMemoryError("memory has run out in a task of Corrosion"));
                shortages = seen;
                delay = Math.max(delay, CALM);
            }
            nodes().forEach(node -> node.threadFailure().ifPresent(this::fail));
        }
        boolean failed = failure != null;
        stuck = (failed && delay > 0) || nodes().anyMatch(RestartableCorrosion::isLeftOpen) ? stuck + 1 : 0;
        if (Errors.lostClass() != null) {
            breakLiveness("a class that it needs was initialized while the heap was full", Errors.lostClass());
        } else if (stuck > PATIENCE) {
            breakLiveness("memory keeps running out, or its node cannot be closed", failure);
        } else if (failed ? mayRecover(phase) : nodes().anyMatch(node -> mayRenew(node, phase))) {
            delay = failed ? PAUSE : 0;
            // The stopped servers may have been all that kept the JVM alive.
            reopening = Threads.lasting("corrosion-reopen").newThread(this::reopenUntilDone);
            reopening.start();
        }
    }

    /** The runners wait for a node that refuses clients, so it is not in use. */
    private static boolean mayRenew(RestartableCorrosion node, Phase phase) {
        return node.needsNewId()
                && (phase == Phase.OPEN
                        || (phase == Phase.RUNNERS && node.unavailable().isPresent()));
    }

    /** A node on a full disk still answers queries, and might not open again. */
    private boolean mayRecover(Phase phase) {
        return (phase == Phase.RUNNERS || phase == Phase.OPEN)
                && delay == 0
                && NodeInternals.of(corrosion)
                        .agent()
                        .map(AgentSession::isConnected)
                        .orElse(true)
                && nodes().noneMatch(node -> node.facts().hasDiskFailure());
    }

    /** Health is DOWN from now until the nodes are open again. */
    private void fail(Throwable cause) {
        failure = cause;
        nodes().forEach(node -> node.failed(cause));
    }

    /** Logs no stack trace, since the classes for that may be the lost ones. */
    private void breakLiveness(String why, @Nullable Throwable cause) {
        if (!broken) {
            String message = "Corrosion cannot recover in this process, because " + why + " (" + cause + ")";
            fail(new CorrosionException(message, cause));
            try {
                log.error("{}. The liveness is broken: restart the application", message);
            } finally {
                AvailabilityChangeEvent.publish(context, this, LivenessState.BROKEN);
                broken = true;
            }
        }
    }

    private synchronized void reopenUntilDone() {
        try {
            while (isRunning() && !reopen()) {
                wait(RETRY.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the nodes and their followers run again. */
    private synchronized boolean reopen() {
        try {
            Throwable cause = failure;
            log.warn("Reopening Corrosion {}", cause == null ? "with a new actor ID" : "after " + cause);
            stopFollowers();
            if (corrosion instanceof RestartableCorrosion own) {
                own.all().forEach(RestartableCorrosion::closeForReopening);
                own.start();
            }
            while (!stopped.isEmpty()) {
                stopped.element().start();
                stopped.remove();
            }
            failure = null;
            if (cause != null) {
                nodes().forEach(node -> node.reportIncident(
                        "recovery",
                        "the node was reopened after " + cause.getClass().getName() + ": see the log"));
            }
            if (broken && !brokenByOthers) {
                AvailabilityChangeEvent.publish(context, this, LivenessState.CORRECT);
            }
            broken = false;
            return true;
        } catch (RuntimeException | Error e) {
            Errors.awaitRoom(e);
            fail(e);
            breakLiveness("its node does not open again", e);
            log.error("Failed to reopen Corrosion; retrying every {} s", RETRY.toSeconds(), e);
            return false;
        }
    }

    private void stopFollowers() {
        Duration timeout = Binder.get(context.getEnvironment())
                .bindOrCreate("spring.lifecycle", LifecycleProperties.class)
                .getTimeoutPerShutdownPhase();
        context.getBeansOfType(NodeFollower.class, false, false).values().stream()
                .filter(SmartLifecycle::isRunning)
                .sorted(Comparator.comparingInt(SmartLifecycle::getPhase).reversed())
                .forEach(follower -> {
                    stopped.remove(follower); // its last start has failed halfway
                    stopped.push(follower);
                    stop(follower, timeout);
                });
    }

    /** Waits as Spring does at a shutdown, and goes on after the timeout. */
    private static void stop(SmartLifecycle follower, Duration timeout) {
        CountDownLatch done = new CountDownLatch(1);
        follower.stop(done::countDown);
        try {
            if (!done.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn(
                        "{} has not stopped within {} ms, so the node is reopened during its work. To wait longer, raise"
                                + " spring.lifecycle.timeout-per-shutdown-phase",
                        follower.getClass().getSimpleName(),
                        timeout.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
