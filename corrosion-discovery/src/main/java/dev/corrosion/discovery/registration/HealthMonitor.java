package dev.corrosion.discovery.registration;

import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.internal.Pool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Checks the health of the application periodically and reports it to a listener. A separate thread reports DOWN if a
 * check exceeds its timeout.
 */
final class HealthMonitor {

    /**
     * For the periodic check, an additional check on request, a further request that waits for it, and the timeout,
     * which must work even if the others hang.
     */
    private static final int THREADS = 4;

    /** Report while the liveness of the application is broken. */
    static final HealthReport NOT_LIVE = new HealthReport(ServiceStatus.DOWN, "livenessState DOWN");

    /** A timeout is noticed at most this late. */
    private static final Duration TIMEOUT_PRECISION = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(HealthMonitor.class);

    private final ApplicationHealth health;
    private final Duration interval;
    private final Duration timeout;
    private final Consumer<HealthReport> listener;
    private @Nullable Session session;
    private volatile boolean live = true;

    /**
     * Creates a monitor; {@link #start} starts it.
     *
     * @param interval time between the end of a check and the next one
     * @param timeout maximum duration of a check
     * @param listener receives every report, even if unchanged
     */
    HealthMonitor(ApplicationHealth health, Duration interval, Duration timeout, Consumer<HealthReport> listener) {
        this.health = health;
        this.interval = interval;
        this.timeout = timeout;
        this.listener = listener;
    }

    /** Starts the periodic checks, the first after one interval. */
    synchronized void start() {
        if (session == null) {
            session = new Session();
        }
    }

    synchronized void stop() {
        if (session != null) {
            session.end();
            session = null;
        }
    }

    /** Sets the liveness of the application. Its loss is reported without waiting for a check, which may hang. */
    void liveness(boolean correct) {
        live = correct;
        Session session = current();
        if (session != null && !correct) {
            session.execute(session::reportOverdue);
        }
        requestCheck();
    }

    /** Requests a check as soon as possible. */
    void requestCheck() {
        Session session = current();
        if (session != null) {
            session.scheduleCheck();
        }
    }

    private synchronized @Nullable Session current() {
        return session;
    }

    /** Runs a check and returns its result, or DOWN if it exceeds the timeout. */
    HealthReport check() {
        Session session = current();
        HealthReport result = session == null ? HealthReport.UP : session.checkAndWait();
        return live ? result : NOT_LIVE;
    }

    private final class Session {

        private final Scheduler threads = Pool.scheduler("corrosion-health", THREADS);
        private final Disposable.Composite timers = Disposables.composite();

        /** Futures to complete with the result of the next check. */
        private final Queue<CompletableFuture<HealthReport>> pendingResults = new ConcurrentLinkedQueue<>();

        private final AtomicBoolean checkQueued = new AtomicBoolean();
        private final AtomicBoolean watching = new AtomicBoolean();

        /** Start of the running check by {@link System#nanoTime}, or 0 if none is running. */
        private final AtomicLong checkStarted = new AtomicLong();

        private final Object checkLock = new Object();
        private final Object reportLock = new Object();

        private HealthReport reported = HealthReport.UP;

        /** Result of the last check that returned one. */
        private volatile HealthReport lastResult = HealthReport.UP;

        private volatile boolean ended;

        Session() {
            long delay = interval.toNanos();
            timers.add(threads.schedulePeriodically(this::runCheck, delay, delay, TimeUnit.NANOSECONDS));
            watch();
        }

        /** Repeats {@link #reportOverdue} while it may have something to report, so that an idle application is not woken. */
        private void watch() {
            boolean needed = checkStarted.get() != 0 || !live;
            if (needed && !ended && watching.compareAndSet(false, true)) {
                Runnable look = () -> {
                    try {
                        reportOverdue();
                    } finally {
                        watching.set(false);
                        watch();
                    }
                };
                threads.schedule(look, Math.min(interval.toNanos(), TIMEOUT_PRECISION.toNanos()), TimeUnit.NANOSECONDS);
            }
        }

        private void scheduleCheck() {
            if (checkQueued.compareAndSet(false, true)) {
                execute(this::runCheck);
            }
        }

        private void execute(Runnable task) {
            if (!ended) {
                threads.schedule(task);
            }
        }

        private void runCheck() {
            synchronized (checkLock) {
                checkQueued.set(false);
                List<CompletableFuture<HealthReport>> results = new ArrayList<>();
                for (var next = pendingResults.poll(); next != null; next = pendingResults.poll()) {
                    results.add(next);
                }
                checkStarted.set(Math.max(1, System.nanoTime()));
                watch();
                HealthReport report = callHealthCheck();
                synchronized (reportLock) {
                    checkStarted.set(0);
                    notifyListener(report);
                }
                results.forEach(result -> result.complete(report));
            }
        }

        /**
         * Stops the checks. A running check is not interrupted, because some databases cannot handle that; its result
         * is ignored.
         */
        private void end() {
            ended = true;
            timers.dispose();
        }

        private HealthReport callHealthCheck() {
            try {
                lastResult = health.check();
                return lastResult;
            } catch (RuntimeException | Error e) { // a failed check must not cancel the periodic task
                log.debug("Health check failed with an exception; reporting DOWN", e);
                return withoutResult("health check failed: " + e.getClass().getSimpleName());
            }
        }

        private void reportOverdue() {
            synchronized (reportLock) {
                long started = checkStarted.get();
                if (started != 0 && System.nanoTime() - started >= timeout.toNanos()) {
                    notifyListener(timedOut());
                } else if (!live) {
                    notifyListener(reported);
                }
            }
        }

        private HealthReport timedOut() {
            return withoutResult("health check timed out after " + timeout.toMillis() + " ms");
        }

        /** An instance that has taken itself out stays out until a check says otherwise. */
        private HealthReport withoutResult(String reason) {
            HealthReport last = lastResult;
            if (last.status() != ServiceStatus.UP && last.status() != ServiceStatus.DOWN) {
                return last;
            }
            String indicator = health.waitingFor();
            return new HealthReport(ServiceStatus.DOWN, indicator.isEmpty() ? reason : reason + " in " + indicator);
        }

        private void notifyListener(HealthReport result) {
            if (ended) {
                return;
            }
            HealthReport report = live ? result : NOT_LIVE;
            if (report.status() == ServiceStatus.DOWN && !report.equals(reported)) {
                log.warn(
                        "This application is DOWN: {}. {}",
                        report.detail(),
                        report.equals(NOT_LIVE)
                                ? "Callers see it as OUT"
                                : "Callers see it as KEPT, and call it only while no instance is UP. To ignore an indicator,"
                                        + " set corrosion.discovery.health.group to a group without it");
            }
            reported = report;
            listener.accept(report);
        }

        private HealthReport checkAndWait() {
            CompletableFuture<HealthReport> result = new CompletableFuture<>();
            pendingResults.add(result);
            scheduleCheck();
            try {
                return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return timedOut();
            } catch (ExecutionException | TimeoutException e) {
                log.warn("Health check of this application timed out after {}; registering it as DOWN", timeout);
                return timedOut();
            }
        }
    }
}
