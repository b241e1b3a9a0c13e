package dev.corrosion.spring.transaction;

import dev.corrosion.internal.Caller;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.transaction.TransactionParticipation.Joined;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs those calls of a {@link BlockedChain} that cannot run on the blocking thread: after a change of thread, and within {@code
 * block(timeout)}, whose timer Reactor starts only when the subscription has returned. Spring's transaction is bound
 * meanwhile, so whatever follows from the result of a call is in the transaction too.
 *
 * <p>The calls take turns, each with the operators behind it, since an {@code EntityManager} or a savepoint cannot serve two
 * threads. A turn ends early if its call waits for other nodes, if nobody wants its result, or at the idle timeout.
 *
 * <p>A call within a plain {@code block()} stays on its thread, since the operators behind it may need thread locals. Reactor
 * subscribes to both in the same way, so only the stack tells them apart. It does not decide whether a call joins.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the futures only order the turns, and do not fail
public final class TimedBlock {

    public static final int MAX_THREADS = Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE;

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private static final Scheduler TIMER = Pool.scheduler("corrosion-calls", 1);

    /** Interval of the checks of a turn. One that is not wanted any more has that time again to finish. */
    private static final long CHECK_MILLIS = 500;

    /** Longest wait of a moved call for a synchronous source, unless both could use one session. */
    private static final long SOURCE_MILLIS = 50;

    private static final CompletableFuture<Boolean> NOW = CompletableFuture.completedFuture(true);

    private static final Set<Thread> IN_MOVED_CALL = ConcurrentHashMap.newKeySet();

    /** All threads of the template may be taken by writes that wait for this transaction. */
    private final Pool threads = new Pool("corrosion-calls", MAX_THREADS, Integer.MAX_VALUE);

    private final BlockedChain chain;

    /** The operators that the blocking thread runs while it subscribes. */
    private final Task subscription = new Task(false);

    /** Only moved calls wait for this turn. */
    private final CompletableFuture<Boolean> firstTurn = subscription.newTurn().copy();

    private final AtomicBoolean sourceLimited = new AtomicBoolean();
    private final Map<Thread, Task> running = new ConcurrentHashMap<>(Map.of(Thread.currentThread(), subscription));
    private final AtomicReference<CompletableFuture<Boolean>> lastTurn = new AtomicReference<>(NOW);

    /** Timed calls keep their order even while one of them waits, as on the blocking thread. */
    private final AtomicReference<CompletableFuture<Boolean>> lastTimed = new AtomicReference<>(NOW);

    /** A call with the operators behind it, on one thread. */
    private static final class Task {

        final boolean moved;
        final CompletableFuture<Boolean> over = new CompletableFuture<>();
        volatile CompletableFuture<Boolean> turn = NOW;

        Task(boolean moved) {
            this.moved = moved;
        }

        CompletableFuture<Boolean> newTurn() {
            CompletableFuture<Boolean> next = over.copy();
            turn = next;
            return next;
        }
    }

    TimedBlock(BlockedChain chain) {
        this.chain = chain;
    }

    /** Returns whether the current thread is subscribing in a blocking operator with a timeout. */
    static boolean isSubscribing() {
        return STACK.walk(TimedBlock::startsTimerLate);
    }

    /** Returns whether the current thread runs the operators behind a {@link #moved} call of any chain. */
    public static boolean isBehindMovedCall() {
        return IN_MOVED_CALL.contains(Thread.currentThread());
    }

    /** Looks at the frames of Reactor up to the blocking operator. */
    private static boolean startsTimerLate(Stream<StackWalker.StackFrame> frames) {
        for (Iterator<StackWalker.StackFrame> callers = frames.iterator(); callers.hasNext(); ) {
            StackWalker.StackFrame frame = callers.next();
            Class<?> type = frame.getDeclaringClass();
            if ((type == Mono.class || type == Flux.class)
                    && frame.getMethodName().startsWith("block")) {
                return frame.getMethodType().parameterList().contains(Duration.class);
            }
            // Behind a synchronous source, the operator timeout() starts its timer late too.
            if (type.getName().startsWith("reactor.core.publisher.FluxTimeout")
                    && frame.getMethodName().equals("onSubscribe")) {
                return true;
            }
        }
        return false;
    }

    /** Notes that the blocking thread runs no more operators. */
    void subscribed() {
        running.remove(Thread.currentThread());
        subscription.over.complete(true);
    }

    /** Runs a call that must stay on its thread. Others get their turns while it waits for other nodes. */
    <T> T lendingTurnAtWait(Callable<T> work) throws Exception {
        Task own = running.get(Thread.currentThread());
        if (own == null || own.moved) {
            return work.call();
        }
        try {
            return Caller.onWaitForPeers(() -> own.turn.complete(true), () -> TransactionParticipation.unchecked(work));
        } finally {
            if (own.turn.isDone() && !own.over.isDone()) {
                lastTurn.getAndSet(own.newTurn()).join();
            }
        }
    }

    /** Runs a call that the blocking thread subscribes to. */
    <T> Mono<T> timed(Mono<T> call, @Nullable Joined joined) {
        return new Call(new TransactionBinding(), joined, false).inTurns(call);
    }

    /**
     * Runs a call that another thread subscribes to.
     *
     * @param shared whether the operators behind the call may be those of other callers, whose writes a rollback must not undo
     */
    <T> Mono<T> moved(
            Callable<T> work,
            TransactionBinding transaction,
            @Nullable Joined joined,
            CompletableFuture<?> cancelled,
            boolean shared) {
        if (shared || joined == null || joined.transaction().isReadOnly()) {
            // A read-only transaction has no uncommitted rows, and would drop what an operator saves with JPA.
            return TransactionParticipation.cancellable(work, cancelled, Runnable::run)
                    .subscribeOn(Schedulers.fromExecutor(threads));
        }
        Call call = new Call(transaction, joined, true);
        return call.inTurns(
                TransactionParticipation.cancellable(() -> call.endingTurnAtWait(work), cancelled, call::signal));
    }

    /** Returns whether the current thread has the turn of a {@link #moved} call. */
    boolean hasTurn() {
        return !endOfTurn().isDone();
    }

    /** Returns the end of the current thread's turn, which is complete if it has none. */
    CompletableFuture<Boolean> endOfTurn() {
        Task own = running.get(Thread.currentThread());
        return own != null && own.moved ? own.over : NOW;
    }

    /** The turns of one call. It needs a second one if it has waited, or if its result is requested late. */
    private final class Call implements Executor {

        private final TransactionBinding transaction;
        private final @Nullable Joined joined;
        private final boolean moved;
        private volatile @Nullable Thread runner;
        private volatile boolean abandoned;

        Call(TransactionBinding transaction, @Nullable Joined joined, boolean moved) {
            this.transaction = transaction;
            this.joined = joined;
            this.moved = moved;
        }

        <T> Mono<T> inTurns(Mono<T> call) {
            // An operator such as next() cancels on the thread of the call, and goes on with its result.
            return call.subscribeOn(Schedulers.fromExecutor(this))
                    .doOnCancel(() -> abandoned = !Thread.currentThread().equals(runner));
        }

        <T> T endingTurnAtWait(Callable<T> work) {
            return Caller.onWaitForPeers(
                    () -> endOfTurn().complete(true), () -> TransactionParticipation.unchecked(work));
        }

        void signal(Runnable result) {
            if (hasTurn()) {
                result.run();
            } else {
                execute(result);
            }
        }

        @Override
        public void execute(Runnable work) {
            Task task = new Task(moved);
            transaction.endAfter(task.over);
            if (moved && !subscription.over.isDone() && !sourceLimited.getAndSet(true)) {
                limit(subscription.over, () -> false);
                if (!transaction.hasSession()) {
                    TIMER.schedule(() -> firstTurn.complete(true), SOURCE_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
            CompletableFuture<Boolean> earlier = moved ? NOW : lastTimed.getAndSet(task.over);
            earlier.thenCompose(done -> lastTurn.getAndSet(task.newTurn()))
                    .runAfterBothAsync(moved ? firstTurn : NOW, () -> run(work, task), threads);
        }

        private void run(Runnable work, Task task) {
            try {
                if (moved && !chain.isBlocked()) { // the call has outlived its block
                    task.over.complete(true);
                    work.run();
                    return;
                }
                runner = Thread.currentThread();
                running.put(Thread.currentThread(), task);
                limit(task.over, () -> abandoned || (moved && !chain.isBlocked()));
                if (moved) {
                    IN_MOVED_CALL.add(Thread.currentThread());
                }
                transaction.run(work);
            } finally {
                IN_MOVED_CALL.remove(Thread.currentThread());
                running.remove(Thread.currentThread());
                task.over.complete(true);
            }
        }

        /** Ends a turn that hangs. An operator may be waiting for a call that is queued behind it. */
        private void limit(CompletableFuture<Boolean> turn, BooleanSupplier unwanted) {
            long begun = System.nanoTime();
            Disposable checks = TIMER.schedulePeriodically(
                    () -> {
                        if (joined != null && joined.transaction().hasTimedOutSince(begun)) {
                            turn.complete(true);
                        } else if (unwanted.getAsBoolean()) {
                            TIMER.schedule(() -> turn.complete(true), CHECK_MILLIS, TimeUnit.MILLISECONDS);
                        }
                    },
                    CHECK_MILLIS,
                    CHECK_MILLIS,
                    TimeUnit.MILLISECONDS);
            turn.thenRun(checks::dispose);
        }
    }
}
