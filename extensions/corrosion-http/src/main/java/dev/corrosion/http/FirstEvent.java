package dev.corrosion.http;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Subscribes to a flux and waits for its first element, before the remaining elements are passed on to another subscriber.
 * Nothing is buffered: elements after the first one are requested by that subscriber.
 *
 * @param <T> type of the elements
 */
final class FirstEvent<T> implements CoreSubscriber<T> {

    /**
     * Flux whose first element has arrived.
     *
     * @param first the first element
     * @param rest the remaining elements; may be subscribed to once
     * @param stop cancels the flux; may be run several times. Needed unless {@code rest} is subscribed to, which operators such as
     *     startWith do only after they have emitted the first element
     */
    record Begun<T>(T first, Flux<T> rest, Runnable stop) {}

    private final MonoSink<Begun<T>> sink;

    /** This and the following fields are guarded by this object's monitor. */
    private volatile @Nullable Subscription upstream;

    private boolean handedOver;
    private boolean started;
    private boolean done;
    private @Nullable Throwable failure;
    private @Nullable CoreSubscriber<? super T> reader;

    private FirstEvent(MonoSink<Begun<T>> sink) {
        this.sink = sink;
    }

    /** Returns a mono that is empty if the flux is, and fails if the flux fails before its first element. */
    static <T> Mono<Begun<T>> of(Flux<T> flux) {
        return Mono.create(sink -> {
            FirstEvent<T> first = new FirstEvent<>(sink);
            sink.onCancel(first::cancel);
            flux.subscribe(first);
        });
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        synchronized (this) {
            upstream = subscription;
        }
        subscription.request(1);
    }

    @Override
    public void onNext(T element) {
        CoreSubscriber<? super T> to;
        synchronized (this) {
            to = reader;
            if (!handedOver) {
                handedOver = true;
                to = null;
            } else {
                Objects.requireNonNull(to, "the publisher emitted more elements than requested");
            }
        }
        if (to == null) {
            sink.success(new Begun<>(element, new Rest(), this::cancel));
        } else {
            to.onNext(element);
        }
    }

    @Override
    public void onError(Throwable error) {
        end(error);
    }

    @Override
    public void onComplete() {
        end(null);
    }

    private void end(@Nullable Throwable error) {
        CoreSubscriber<? super T> to;
        boolean early;
        synchronized (this) {
            done = true;
            failure = error;
            to = started ? reader : null;
            early = !handedOver;
        }
        if (early && error != null) {
            sink.error(error);
        } else if (early) {
            sink.success();
        } else if (to != null) {
            end(to, error);
        }
    }

    private static void end(CoreSubscriber<?> to, @Nullable Throwable error) {
        if (error == null) {
            to.onComplete();
        } else {
            to.onError(error);
        }
    }

    private final class Rest extends Flux<T> {

        @Override
        public void subscribe(CoreSubscriber<? super T> actual) {
            read(actual);
        }
    }

    private void read(CoreSubscriber<? super T> to) {
        synchronized (this) {
            reader = to;
        }
        to.onSubscribe(new Subscription() {
            @Override
            public void request(long n) {
                Objects.requireNonNull(upstream).request(n);
            }

            @Override
            public void cancel() {
                FirstEvent.this.cancel();
            }
        });
        boolean over;
        Throwable error;
        synchronized (this) {
            started = true; // from now on end(error) notifies the reader
            over = done;
            error = failure;
        }
        if (over) {
            end(to, error);
        }
    }

    private void cancel() {
        Subscription running;
        synchronized (this) {
            running = upstream;
        }
        if (running != null) {
            running.cancel();
        }
    }
}
