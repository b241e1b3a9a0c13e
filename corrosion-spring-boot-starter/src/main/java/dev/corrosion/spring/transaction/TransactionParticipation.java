package dev.corrosion.spring.transaction;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.Caller;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.Texts;
import dev.corrosion.internal.TransactionHook;
import dev.corrosion.spring.internal.ConcurrencyFailures;
import dev.corrosion.spring.internal.SubscriberErrors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;

/** Runs the calls of a template in the transaction that Spring has bound to the subscribing or the blocked thread. */
public final class TransactionParticipation {

    static {
        if (BoundTransaction.HAS_JDBC) {
            TransactionHook.define(SpringJdbc::lastOperator);
        }
    }

    private final NodeInternals node;

    public TransactionParticipation(Corrosion corrosion) {
        this.node = NodeInternals.of(corrosion);
    }

    /**
     * The transaction of one call.
     *
     * @param millisLeft null without a timeout. After the deadline it throws, and forces a rollback
     * @param cancelled completes when the subscriber cancels
     */
    public record Joined(
            OpenTransaction transaction, @Nullable LongSupplier millisLeft, CompletableFuture<Boolean> cancelled) {

        static @Nullable Joined of(@Nullable BoundTransaction bound) {
            return bound == null
                    ? null
                    : new Joined(bound.transaction(), bound.millisLeft(), new CompletableFuture<>());
        }

        public WriteResult write(Statement[] statements) {
            return limited(limits -> transaction.write(List.of(statements), limits));
        }

        public void query(Statement statement, Consumer<Row> rows) {
            limited(limits -> {
                transaction.query(statement, rows, limits);
                return true;
            });
        }

        private <T> T limited(Function<OpenTransaction.Limits, T> call) {
            // One more millisecond, so that Spring's deadline has passed when the call is cut off.
            Duration timeout = millisLeft == null ? null : Duration.ofMillis(millisLeft.getAsLong() + 1);
            try {
                return ConcurrencyFailures.translated(() -> call.apply(new OpenTransaction.Limits(timeout, cancelled)));
            } catch (RuntimeException e) {
                requireTime();
                throw e;
            }
        }

        @SuppressWarnings("ReturnValueIgnored") // Spring throws after the deadline
        public void requireTime() {
            if (millisLeft != null) {
                millisLeft.getAsLong();
            }
        }
    }

    /**
     * Returns whether a call must run for the subscribing thread: to join its transaction, or to pass one that holds the
     * writer.
     */
    public boolean concernsSubscriber(@Nullable Joined current) {
        return current != null || node.callerHasTransaction();
    }

    /** Runs a call for the subscribing thread, so that the calls which follow from its result are in the transaction too. */
    public <T> Mono<T> onSubscriber(@Nullable Joined current, @Nullable BlockedChain chain, Callable<T> call) {
        CompletableFuture<Boolean> cancelled = current == null ? new CompletableFuture<>() : current.cancelled();
        Mono<T> work = cancellable(
                chain == null ? call : () -> chain.calls().lendingTurnAtWait(call), cancelled, Runnable::run);
        return (chain != null && chain.isSubscribing() && TimedBlock.isSubscribing()
                        ? chain.calls().timed(work, current)
                        : work)
                .doOnCancel(() -> cancelled.complete(true));
    }

    /**
     * Runs a call for the blocked thread. The subscribing thread may be an event loop, so the call runs on a third one.
     *
     * @return null if the blocked thread has no transaction of this node
     */
    public <T> @Nullable Mono<T> inChain(
            BlockedChain chain, boolean shared, Function<@Nullable Joined, Callable<T>> call) {
        TransactionBinding transaction = chain.transaction();
        if (transaction == null) {
            return null;
        }
        Joined blocked = Joined.of(BoundTransaction.among(node, transaction.resources()));
        if (blocked == null && !Caller.represent(transaction.caller(), node::callerHasTransaction)) {
            return null;
        }
        CompletableFuture<Boolean> cancelled = blocked == null ? new CompletableFuture<>() : blocked.cancelled();
        Callable<T> joined = call.apply(blocked);
        Callable<T> work = () -> {
            if (!chain.isBlocked()) {
                if (cancelled.isDone()) {
                    throw new CancellationException();
                }
                return call.apply(null).call(); // the call has outlived its block
            }
            return Caller.represent(transaction.caller(), () -> unchecked(joined));
        };
        return chain.calls()
                .moved(work, transaction, blocked, cancelled, shared)
                .doOnCancel(() -> cancelled.complete(true))
                .transform(SubscriberErrors::signalled);
    }

    static <T> T unchecked(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw Exceptions.propagate(e);
        }
    }

    /** @param signals passes on the outcome */
    static <T> Mono<T> cancellable(Callable<T> call, CompletableFuture<?> cancelled, Executor signals) {
        // With fromCallable, the call would run before the operator timeout() has started its timer.
        return Mono.create(sink -> {
            T result;
            try {
                result = call.call();
            } catch (Exception e) {
                signals.execute(() -> {
                    if (!cancelled.isDone()) { // a cancellation fails the call, which Reactor would log
                        sink.error(e);
                    }
                });
                return;
            }
            signals.execute(() -> sink.success(result));
        });
    }

    /** Returns the refusal of a write that was created in a transaction and is subscribed outside of it. */
    public static WriteException escaped(Statement first) {
        return new WriteException(
                "the write was created in a transaction, but is subscribed after its end or in the background, as when a"
                        + " @Transactional method returns the Mono. So it cannot be part of the transaction; nothing was"
                        + " written. Call block() on the thread of the method. Or remove @Transactional, and pass the"
                        + " statements that belong together to one execute(statements...). If the write is meant to be a"
                        + " transaction of its own, create it outside, as with Mono.defer(() -> execute(...)). Statement: "
                        + Texts.oneLine(Texts.shortened(first.sql(), 1000)),
                -1,
                null);
    }

    /** Loaded only with spring-jdbc. */
    private static final class SpringJdbc {

        static Publisher<Object> lastOperator(Publisher<Object> chain) {
            // Within NOT_SUPPORTED only the synchronization is active, but writes must pass the outer transaction.
            // In afterCompletion it is the reverse, and a query takes the writer again.
            return TransactionSynchronizationManager.isSynchronizationActive()
                            || TransactionSynchronizationManager.isActualTransactionActive()
                    ? BlockedChain.marked(chain)
                    : chain;
        }
    }
}
