package dev.corrosion.discovery.foreign;

import dev.corrosion.discovery.foreign.ForeignRegistry.CheckState;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Runs checks and keeps their status in memory. Thread-safe; nothing blocks, and no callback runs, under its lock. */
final class RunningChecks {

    /** Least time between two calls of {@link Listener#ttlRenewed}. */
    static final Duration RENEWAL_PRECISION = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(RunningChecks.class);

    private final CheckExecutor executor;
    private final Scheduler scheduler;
    private final Clock clock;
    private final RandomGenerator random;
    private final Map<String, Running> checks = new HashMap<>();
    private Instant nextRenewal = Instant.MIN;

    /** Is told about checks. */
    interface Listener {

        /** Called for a new status, and for the first output of a check that does not pass. */
        void statusChanged(String serviceId);

        /** Called when the TTL of any check has begun anew. May block. */
        void ttlRenewed();

        /** Called after each result while the check {@linkplain RunningChecks#isOverdue is overdue}. */
        void overdue(String serviceId, String checkId);
    }

    private static final class Running {

        private final CheckStatusTracker tracker;
        private final Listener listener;
        private CheckState state;
        private Instant since;
        private Disposable timer = Disposables.disposed();

        /** Number of the scheduled task. One that was cancelled too late finds another number. */
        private long turn;

        Running(CheckState state, Instant since, Listener listener) {
            this.tracker = new CheckStatusTracker(state.check().thresholds(), state.status());
            this.state = state;
            this.since = since;
            this.listener = listener;
        }

        void cancel() {
            turn++;
            timer.dispose();
        }
    }

    RunningChecks(CheckExecutor executor, Scheduler scheduler, Clock clock, RandomGenerator random) {
        this.executor = executor;
        this.scheduler = scheduler;
        this.clock = clock;
        this.random = random;
    }

    synchronized Optional<CheckState> state(String checkId) {
        return Optional.ofNullable(checks.get(checkId)).map(check -> check.state);
    }

    /** Starts a check, or replaces the one with its ID and takes over its status. A TTL begins anew. */
    synchronized void start(String serviceId, ServiceCheck definition, Listener listener) {
        Running before = checks.get(definition.id());
        if (before != null
                && !(definition.kind() instanceof CheckKind.Ttl)
                && before.state.check().withInitialStatus(definition.initial()).equals(definition)) {
            return;
        }
        remove(definition.id());
        Running check = before == null
                ? new Running(
                        new CheckState(serviceId, definition, definition.initial(), ""), clock.instant(), listener)
                : new Running(
                        new CheckState(serviceId, definition, before.state.status(), before.state.output()),
                        before.since,
                        listener);
        checks.put(definition.id(), check);
        // The first run is in the first tenth of the interval, to spread the checks of many instances.
        schedule(
                check,
                definition.kind() instanceof CheckKind.Ttl ttl
                        ? renew(check, ttl)
                        : interval(definition.kind())
                                .multipliedBy(1L + random.nextInt(99))
                                .dividedBy(1000));
    }

    synchronized void remove(String checkId) {
        Running check = checks.remove(checkId);
        if (check != null) {
            check.cancel();
        }
    }

    synchronized void stop() {
        checks.values().forEach(Running::cancel);
        checks.clear();
        executor.stop();
    }

    /** See {@link LocalServices#report}. */
    boolean report(String checkId, CheckStatus status, String output) {
        Runnable notification;
        synchronized (this) {
            Running check = checks.get(checkId);
            if (check == null) {
                return false;
            }
            if (!(check.state.check().kind() instanceof CheckKind.Ttl ttl)) {
                throw new IllegalStateException(
                        "Check '" + checkId + "' is run by the node; only TTL checks accept reports");
            }
            notification = apply(check, new CheckExecutor.Result(status, output));
            schedule(check, renew(check, ttl));
        }
        notification.run();
        return true;
    }

    /** Returns whether a check has been critical for so long that its instance is to be deregistered. */
    synchronized boolean isOverdue(String checkId) {
        Running check = checks.get(checkId);
        if (check == null || check.state.status() != CheckStatus.CRITICAL) {
            return false;
        }
        Duration patience = check.state.check().deregisterAfter();
        return patience != null && !check.since.plus(patience).isAfter(clock.instant());
    }

    private Duration renew(Running check, CheckKind.Ttl ttl) {
        if (clock.instant().isAfter(nextRenewal)) {
            nextRenewal = clock.instant().plus(RENEWAL_PRECISION);
            scheduler.schedule(check.listener::ttlRenewed);
        }
        return ttl.ttl();
    }

    private void schedule(Running check, Duration delay) {
        check.cancel();
        long turn = check.turn;
        CheckKind kind = check.state.check().kind();
        check.timer = scheduler.schedule(
                () -> result(kind).subscribe(result -> finish(check, turn, result)),
                delay.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private Mono<CheckExecutor.Result> result(CheckKind kind) {
        if (kind instanceof CheckKind.Ttl) {
            return Mono.just(new CheckExecutor.Result(CheckStatus.CRITICAL, "No report within the TTL"));
        }
        return Mono.fromFuture(() -> executor.execute(kind))
                .onErrorResume(e -> Mono.just(new CheckExecutor.Result(CheckStatus.CRITICAL, e.toString())))
                .publishOn(scheduler); // a deregistration deletes a file, so not on the event loop
    }

    private void finish(Running check, long turn, CheckExecutor.Result result) {
        Runnable notification;
        synchronized (this) {
            if (check.turn != turn) {
                return;
            }
            notification = apply(check, result);
            // An expired TTL is repeated too, so that its instance is deregistered in time.
            schedule(check, interval(check.state.check().kind()));
        }
        notification.run();
    }

    /** Returns what is to be done after the lock is released. */
    private Runnable apply(Running check, CheckExecutor.Result result) {
        CheckState before = check.state;
        String id = before.check().id();
        CheckStatus status = before.check().kind() instanceof CheckKind.Ttl
                ? result.status()
                : check.tracker.update(result.status());
        check.state = new CheckState(before.serviceId(), before.check(), status, result.output());
        if (status != before.status()) {
            check.since = clock.instant();
        }
        return () -> {
            if (status != before.status()) {
                log.info("Check {} of service {} is {}: {}", id, before.serviceId(), status, result.output());
                check.listener.statusChanged(before.serviceId());
            } else if (isOverdue(id)) {
                check.listener.overdue(before.serviceId(), id);
            } else if (status != CheckStatus.PASSING
                    && before.output().isEmpty()
                    && !result.output().isEmpty()) {
                check.listener.statusChanged(before.serviceId());
            }
        };
    }

    private static Duration interval(CheckKind kind) {
        if (kind instanceof CheckKind.Http http) {
            return http.interval();
        }
        return kind instanceof CheckKind.Tcp tcp ? tcp.interval() : CheckKind.MIN_INTERVAL;
    }
}
