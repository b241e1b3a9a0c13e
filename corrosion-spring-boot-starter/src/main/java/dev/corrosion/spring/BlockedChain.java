package dev.corrosion.spring;

import dev.corrosion.internal.Caller;
import dev.corrosion.internal.Pool;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Scannable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * A chain of Reactor on which a thread with a transaction blocks. It stands before the blocking subscriber, and puts itself
 * into the {@link Context}, where the calls of the template find it on any thread.
 */
final class BlockedChain implements CoreSubscriber<Object>, Subscription {

    private final CoreSubscriber<Object> blocking;
    private final boolean single;
    private final Context context;
    private final Thread thread = Thread.currentThread();
    private final Thread caller = Caller.current();
    private Subscription subscription = Operators.emptySubscription();
    private @Nullable Scheduler scheduler;

    /** Null once the thread has stopped blocking. Operators such as {@code cache} keep their context beyond that. */
    private volatile @Nullable Map<Object, Object> resources;

    private BlockedChain(CoreSubscriber<Object> blocking, boolean single, Map<Object, Object> resources) {
        this.blocking = blocking;
        this.single = single;
        this.resources = resources;
        this.context = blocking.currentContext().put(BlockedChain.class, this);
    }

    /** Marks a chain that this thread subscribes to, if its subscriber blocks. */
    static Publisher<Object> marked(Publisher<Object> chain, Map<Object, Object> resources) {
        return Operators.<Object, Object>liftPublisher((source, subscriber) -> blocks(Scannable.from(subscriber))
                        ? new BlockedChain(subscriber, source instanceof Mono, Map.copyOf(resources))
                        : subscriber)
                .apply(chain);
    }

    private static boolean blocks(Scannable subscriber) {
        Object next = subscriber.scanUnsafe(Scannable.Attr.ACTUAL);
        // With automatic propagation of the context, Reactor wraps the subscriber.
        return next == null
                ? subscriber.stepName().startsWith("block")
                : blocks(Scannable.from(next)) && subscriber.stepName().equals("contextWriteRestoringThreadLocals");
    }

    /** Returns the chain of a subscriber; null if no thread with a transaction blocks on it. */
    static @Nullable BlockedChain of(ContextView subscriber) {
        BlockedChain chain = subscriber.getOrDefault(BlockedChain.class, null);
        return chain != null && chain.isBlocked() ? chain : null;
    }

    /** Returns whether a subscriber leads to a {@code subscribe()} of its own, to which the application has passed the context. */
    static boolean isDetached(Object subscriber) {
        return Scannable.from(subscriber)
                .actuals()
                .map(Scannable.class::cast)
                .reduce(Scannable.from(subscriber), (earlier, later) -> later)
                .stepName()
                .startsWith("lambda");
    }

    boolean isBlocked() {
        return resources != null;
    }

    /** Returns the resources of Spring's transaction; none if the thread has stopped blocking. */
    Map<Object, Object> resources() {
        return Objects.requireNonNullElse(resources, Map.of());
    }

    Thread caller() {
        return caller;
    }

    /** Returns whether the current thread is the one that blocks when its subscription has returned. */
    boolean isSubscribing() {
        return thread.equals(Thread.currentThread());
    }

    /** Runs the calls. All threads of the template may be taken by writes that wait for this transaction. */
    synchronized Scheduler scheduler() {
        if (scheduler == null) {
            scheduler = Schedulers.fromExecutor(
                    new Pool("corrosion-calls", CorrosionTemplate.MAX_THREADS, CorrosionTemplate.MAX_QUEUED_CALLS));
        }
        return scheduler;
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
            resources = null;
        }
        blocking.onNext(value);
    }

    @Override
    public void onError(Throwable failure) {
        resources = null;
        blocking.onError(failure);
    }

    @Override
    public void onComplete() {
        resources = null;
        blocking.onComplete();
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
            resources = null;
        }
    }
}
