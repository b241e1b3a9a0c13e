package dev.corrosion.spring.internal;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.Errors;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Scannable;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/** Fails a stream with an {@link Error} of its own operators. Reactor would throw that into the thread of Corrosion, and signal nothing. */
public final class SubscriberErrors<T> implements CoreSubscriber<T>, Scannable {

    private final CoreSubscriber<? super T> subscriber;
    private Subscription subscription = Operators.emptySubscription();
    private boolean failed;

    private SubscriberErrors(CoreSubscriber<? super T> subscriber) {
        this.subscriber = subscriber;
    }

    public static <T> Publisher<T> signalled(Publisher<T> stream) {
        return Operators.<T, T>liftPublisher((source, subscriber) -> new SubscriberErrors<>(subscriber))
                .apply(stream);
    }

    @Override
    @SuppressWarnings("rawtypes")
    public @Nullable Object scanUnsafe(Attr key) {
        return key == Attr.ACTUAL ? subscriber : null;
    }

    @Override
    public Context currentContext() {
        return subscriber.currentContext();
    }

    @Override
    public void onSubscribe(Subscription begun) {
        subscription = begun;
        subscriber.onSubscribe(begun);
    }

    @Override
    public void onNext(T value) {
        signal(() -> subscriber.onNext(value));
    }

    @Override
    public void onError(Throwable failure) {
        signal(() -> subscriber.onError(failure));
    }

    @Override
    public void onComplete() {
        signal(subscriber::onComplete);
    }

    private void signal(Runnable signal) {
        try {
            if (!failed) {
                signal.run();
            }
        } catch (VirtualMachineError | LinkageError e) {
            failed = true;
            CorrosionException failure = Errors.ofApplication(e);
            firstOpenStage().onError(failure);
            subscription.cancel();
        }
    }

    /** An operator such as {@code collectList} has ended by the time that it emits, and would drop the failure. */
    private CoreSubscriber<?> firstOpenStage() {
        CoreSubscriber<?> stage = subscriber;
        while (Scannable.from(stage).scanOrDefault(Scannable.Attr.TERMINATED, false)
                && Scannable.from(stage).scanUnsafe(Scannable.Attr.ACTUAL) instanceof CoreSubscriber<?> next) {
            stage = next;
        }
        return stage;
    }
}
