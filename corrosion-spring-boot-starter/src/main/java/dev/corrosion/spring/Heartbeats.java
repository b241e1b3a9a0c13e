package dev.corrosion.spring;

import org.reactivestreams.Subscription;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Adds heartbeats to a stream. Unlike {@code Flux.merge}, it ends with the stream, requests nothing ahead of its subscriber, and
 * lets no error overtake an element.
 */
final class Heartbeats<T> extends BaseSubscriber<T> {

    private final FluxSink<T> sink;

    /** What the subscriber still wants. It is -1 while the sink holds an element whose demand a heartbeat has used. */
    private long demand;

    /** Whether the stream has begun, and owes no element. */
    private boolean mayRequest;

    private Heartbeats(FluxSink<T> sink) {
        this.sink = sink;
    }

    /** Returns the stream with the heartbeat for each tick at which the subscriber waits for an element. */
    static <T> Flux<T> add(Flux<T> stream, Flux<?> ticks, T heartbeat) {
        return Flux.create(sink -> {
            Heartbeats<T> beats = new Heartbeats<>(sink);
            sink.onDispose(Disposables.composite(beats, ticks.subscribe(tick -> beats.offer(heartbeat), sink::error)));
            sink.onRequest(beats::addDemand);
            stream.subscribe(beats);
        });
    }

    @Override
    public Context currentContext() {
        return Context.of(sink.contextView());
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        allowRequest();
    }

    @Override
    protected void hookOnNext(T element) {
        synchronized (this) {
            demand--;
        }
        sink.next(element);
        allowRequest();
    }

    @Override
    protected void hookOnError(Throwable failure) {
        sink.error(failure);
    }

    @Override
    protected void hookOnComplete() {
        sink.complete();
    }

    private void offer(T heartbeat) {
        synchronized (this) {
            if (demand <= 0) {
                return;
            }
            demand--;
        }
        sink.next(heartbeat);
    }

    private void addDemand(long count) {
        synchronized (this) {
            demand = demand < 0 ? demand + count : Operators.addCap(demand, count);
        }
        requestIfWanted();
    }

    private void allowRequest() {
        synchronized (this) {
            mayRequest = true;
        }
        requestIfWanted();
    }

    private void requestIfWanted() {
        synchronized (this) {
            if (!mayRequest || demand <= 0) {
                return;
            }
            mayRequest = false;
        }
        request(1);
    }
}
