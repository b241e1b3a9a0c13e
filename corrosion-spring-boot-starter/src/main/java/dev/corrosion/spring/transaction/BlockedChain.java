package dev.corrosion.spring.transaction;

import dev.corrosion.internal.Caller;
import java.util.Set;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CorePublisher;
import reactor.core.CoreSubscriber;
import reactor.core.Scannable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxOperator;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoOperator;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * A chain of Reactor on which a thread with a transaction blocks. It stands before the blocking subscriber, and puts itself
 * into the {@link Context}, where the calls of the template find it on any thread.
 */
public final class BlockedChain implements CoreSubscriber<Object>, Subscription {

    /** Step names of the operators that pass one result to several subscribers. */
    private static final Set<String> SHARING =
            Set.of("cacheTime", "cacheInvalidateIf", "cacheInvalidateWhen", "nextProcessor", "publish", "replay");

    private final CoreSubscriber<Object> blocking;
    private final boolean single;
    private final Context context;
    private final Thread thread = Thread.currentThread();
    private final TimedBlock calls = new TimedBlock(this);
    private Subscription subscription = Operators.emptySubscription();

    /** Null once the thread has stopped blocking. Operators such as {@code cache} keep their context beyond that. */
    private volatile @Nullable TransactionBinding transaction = new TransactionBinding();

    private boolean ended;

    private BlockedChain(CoreSubscriber<Object> blocking, boolean single) {
        this.blocking = blocking;
        this.single = single;
        this.context = blocking.currentContext().put(BlockedChain.class, this);
    }

    /** Marks a chain that this thread subscribes to, if its subscriber blocks. */
    static Publisher<Object> marked(Publisher<Object> chain) {
        if (chain instanceof Mono<Object> mono) {
            return new MonoOperator<Object, Object>(mono) {
                @Override
                public void subscribe(CoreSubscriber<Object> subscriber) {
                    begin(mono, subscriber);
                }
            };
        }
        if (chain instanceof Flux<Object> flux) {
            return new FluxOperator<Object, Object>(flux) {
                @Override
                public void subscribe(CoreSubscriber<Object> subscriber) {
                    begin(flux, subscriber);
                }
            };
        }
        return chain;
    }

    private static void begin(CorePublisher<Object> source, CoreSubscriber<Object> subscriber) {
        if (!blocks(Scannable.from(subscriber))) {
            source.subscribe(subscriber);
            return;
        }
        BlockedChain chain = new BlockedChain(subscriber, source instanceof Mono);
        try {
            source.subscribe(chain);
        } finally {
            chain.calls.subscribed();
        }
    }

    private static boolean blocks(Scannable subscriber) {
        Object next = subscriber.scanUnsafe(Scannable.Attr.ACTUAL);
        // With automatic propagation of the context, Reactor wraps the subscriber.
        return next == null
                ? subscriber.stepName().startsWith("block")
                : blocks(Scannable.from(next)) && subscriber.stepName().equals("contextWriteRestoringThreadLocals");
    }

    /** Returns the chain of a subscriber; null if no thread with a transaction blocks on it. */
    public static @Nullable BlockedChain of(ContextView subscriber) {
        BlockedChain chain = subscriber.getOrDefault(BlockedChain.class, null);
        return chain != null && chain.isBlocked() ? chain : null;
    }

    /** Returns the last known stage behind a subscriber. The application may have passed the context of a chain to another one. */
    public static Object lastStage(Object subscriber) {
        Object stage = subscriber;
        for (Object next = stage; next != null; next = Scannable.from(stage).scanUnsafe(Scannable.Attr.ACTUAL)) {
            stage = next;
        }
        return stage;
    }

    /** Returns whether the last stage is a {@code subscribe()}, for which nobody waits. */
    public static boolean isDetached(Object lastStage) {
        return Scannable.from(lastStage).stepName().startsWith("lambda");
    }

    /** Returns whether the last stage is an operator such as {@code cache()} or {@code share()}, which has no single subscriber. */
    public static boolean isShared(Object lastStage) {
        return lastStage instanceof Scannable stage && SHARING.contains(stage.stepName());
    }

    /**
     * Returns whether a call takes a turn of its own, although it is subscribed in the turn of another. Then waits overlap and
     * timers start, and a result that two methods share does not draw the calls of one into the other's transaction.
     */
    public boolean queues(Object lastStage) {
        TransactionBinding own = transaction;
        Thread caller = Caller.current();
        boolean ofOtherMethod = own != null && !caller.equals(own.caller()) && !caller.equals(Thread.currentThread());
        return (calls.hasTurn() || ofOtherMethod) && !mayBeOfOperator(lastStage);
    }

    /** Returns whether the last stage is a {@code subscribe()} or a future, with which an operator can make a call of its own. */
    public static boolean mayBeOfOperator(Object lastStage) {
        return lastStage instanceof Future || isDetached(lastStage);
    }

    boolean isBlocked() {
        return transaction != null;
    }

    /** Returns the transaction of the thread; null if that has stopped blocking. */
    public @Nullable TransactionBinding transaction() {
        return transaction;
    }

    TimedBlock calls() {
        return calls;
    }

    /** Returns whether the current thread is the one that blocks when its subscription has returned. */
    boolean isSubscribing() {
        return thread.equals(Thread.currentThread());
    }

    @Override
    public Context currentContext() {
        return context;
    }

    @Override
    public void onSubscribe(Subscription begun) {
        subscription = begun;
        blocking.onSubscribe(this);
    }

    @Override
    public void onNext(Object value) {
        if (single) {
            end(() -> {
                blocking.onNext(value);
                blocking.onComplete();
            });
        } else {
            blocking.onNext(value);
        }
    }

    @Override
    public void onError(Throwable failure) {
        end(() -> blocking.onError(failure));
    }

    @Override
    public void onComplete() {
        end(blocking::onComplete);
    }

    /** Wakes the thread when operators such as {@code doFinally} have finished with its transaction. */
    @SuppressWarnings("FutureReturnValueIgnored") // a blocking subscriber does not throw
    private void end(Runnable signal) {
        if (!ended) {
            ended = true;
            calls.endOfTurn().thenRun(() -> {
                transaction = null;
                signal.run();
            });
        }
    }

    @Override
    public void request(long n) {
        subscription.request(n);
    }

    @Override
    public void cancel() {
        try {
            subscription.cancel(); // first, so that no cancelled call runs as a transaction of its own
        } finally {
            transaction = null;
        }
    }
}
