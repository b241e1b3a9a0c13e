package dev.corrosion.spring.listener;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.delivery.OneTimeJob;
import dev.corrosion.delivery.OneTimeRun;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.transaction.JoiningCalls;
import dev.corrosion.spring.transaction.TransactionParticipation.Joined;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import reactor.core.publisher.Mono;

/** The runners and one-time jobs that this instance is running or waiting for. Thread-safe. */
final class OneTimeRuns {

    private static final Logger log = LoggerFactory.getLogger(OneTimeRuns.class);

    private final Supplier<Corrosion> node;
    private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();
    private final Map<String, OneTimeRun.Delay> refusals = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    OneTimeRuns(Supplier<Corrosion> node) {
        this.node = node;
    }

    private final class Attempt {
        final String name;
        final OneTimeRun run;

        /** Completes when the attempt has given up waiting, since the listeners stop. */
        final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();

        volatile boolean isStopping;
        volatile boolean isRunning;

        /** Whether the record is left to a transaction of the method. */
        volatile boolean isTransactional;

        volatile boolean isOvertaken;

        Attempt(OneTimeJob job, boolean isScheduled) {
            this.name = job.name();
            this.run = new OneTimeRun(node.get(), job, isScheduled);
            attempts.put(name, this);
        }

        void succeeded() {
            isRunning = false;
            if (isTransactional && !run.isRecorded()) {
                throw new IllegalStateException(
                        "One-time job " + name + " has returned, but its transaction was rolled back");
            }
            run.finish(() -> isClosed);
        }
    }

    /** Calls the method of a runner unless it has run, and returns when this node has its writes. */
    void runner(OneTimeJob job, MethodInvocation call) throws Throwable {
        Attempt attempt = new Attempt(job, false);
        try {
            if (attempt.run.begin(() -> isClosed)) {
                attempt.isRunning = true;
                try {
                    call.proceed();
                    attempt.succeeded();
                } catch (Throwable e) {
                    attempt.isRunning = false;
                    try {
                        attempt.run.release(() -> true); // otherwise the claim ends when the node leaves
                    } catch (RuntimeException other) {
                        e.addSuppressed(other);
                    }
                    // Waits for the writes of the other instance. The call cannot be repeated: it has used up its
                    // advice.
                    if (!attempt.isOvertaken || attempt.run.begin(() -> isClosed)) {
                        throw e;
                    }
                }
            }
        } finally {
            attempts.remove(job.name(), attempt);
        }
    }

    /** Subscribes to the call of a scheduled job unless it has run. Blocks the subscribing thread until that is decided. */
    Mono<Void> job(OneTimeJob job, Mono<Void> call) {
        return Mono.using(
                () -> new Attempt(job, true),
                attempt -> {
                    try {
                        if (!attempt.run.begin(() -> isClosed || attempt.isStopping)) {
                            return Mono.<Void>empty();
                        }
                    } catch (CancellationException e) {
                        attempt.abandoned.complete(true);
                        return Mono.<Void>never(); // any end would count as a run, which no other instance repeats
                    }
                    attempt.isRunning = true;
                    return call.then(blocking(attempt::succeeded))
                            .onErrorResume(e -> blocking(() -> attempt.run.release(() -> isClosed))
                                    .then(attempt.isOvertaken ? Mono.empty() : Mono.error(e)));
                },
                attempt -> attempts.remove(job.name(), attempt));
    }

    /** Reports a scheduled job that will get no call, although it has not run. */
    void checkRequest(OneTimeJob job, String task) {
        new OneTimeRun(node.get(), job, true).passedOver(task).ifPresent(refusal -> {
            log.warn("{}", refusal.text());
            refusals.put(job.name(), refusal);
        });
    }

    private static Mono<Void> blocking(Runnable step) {
        return Mono.<Void>fromRunnable(step).subscribeOn(Pool.elastic());
    }

    /** Ends the wait of a scheduled job. Completes if it was waiting, so that the stop need not wait for its call. */
    Mono<Void> abandon(String name) {
        Attempt attempt = attempts.get(name);
        if (attempt == null) {
            return Mono.never();
        }
        attempt.isStopping = true;
        return Mono.fromFuture(attempt.abandoned, true).then();
    }

    /** Calls a method behind all other advice, and writes its record in the transaction that the advice has begun on the node. */
    @Nullable Object recording(String name, MethodInvocation call) throws Throwable {
        Attempt attempt = attempts.get(name);
        JoiningCalls calls = new JoiningCalls(NodeInternals.of(node.get()));
        Joined transaction = attempt != null && attempt.isRunning && endsWithItsCall(call) ? calls.current() : null;
        if (attempt == null || transaction == null || transaction.transaction().isReadOnly()) {
            return call.proceed();
        }
        attempt.isTransactional = true;
        Object result;
        try {
            result = call.proceed();
            attempt.isOvertaken = !attempt.run.recordIn(
                    query -> calls.query(transaction, query), write -> transaction.write(new Statement[] {write}));
        } catch (Exception e) {
            Transactions.preventCommit(name, e);
            throw e;
        }
        if (attempt.isOvertaken) {
            log.warn(
                    "One-time job {} is rolled back here, since another instance has taken over and finished it", name);
            IllegalStateException overtaken = new IllegalStateException("another instance has run " + name);
            Transactions.preventCommit(name, overtaken);
            throw overtaken;
        }
        return result;
    }

    private static boolean endsWithItsCall(MethodInvocation call) {
        return !ListenerResults.isAwaited(call.getMethod().getReturnType())
                && !KotlinDetector.isSuspendingFunction(call.getMethod());
    }

    List<OneTimeRun.Delay> delays() {
        return Stream.concat(
                        attempts.values().stream().flatMap(attempt -> attempt.run.delay().stream()),
                        refusals.values().stream())
                .toList();
    }

    /** Ends all waits. */
    void close() {
        isClosed = true;
    }

    /** Loaded only with spring-tx. */
    private static final class Transactions {

        /** Spring commits after a checked exception, so the next attempt would repeat the writes before it. */
        static void preventCommit(String name, Exception failure) {
            try {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            } catch (NoTransactionException e) {
                log.debug("The transaction of {} is not one of @Transactional, so its own rules decide", name, failure);
            }
        }
    }
}
