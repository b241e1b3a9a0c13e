package dev.corrosion.spring.internal;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/**
 * A value that changes rarely, and that every live stream follows. Reactor's sinks copy the array of all their subscribers
 * whenever one comes or goes, which takes quadratic time when all clients reconnect.
 */
public final class LatestValue<T> {

    private final Set<Follower> followers = Collections.synchronizedSet(new LinkedHashSet<>());
    private volatile @Nullable T value;
    private volatile boolean completed;

    /** Returns the present value, if there is one, and its changes. A busy subscriber skips to the latest. */
    public Flux<T> asFlux() {
        return Flux.create(
                sink -> {
                    Follower follower = new Follower(sink);
                    followers.add(follower);
                    sink.onDispose(() -> followers.remove(follower));
                    follower.catchUp();
                },
                FluxSink.OverflowStrategy.LATEST);
    }

    public void set(T next) {
        value = next;
        List.copyOf(followers).forEach(Follower::catchUp);
    }

    /** Completes the present and all later subscribers. */
    public void complete() {
        completed = true;
        List.copyOf(followers).forEach(Follower::catchUp);
    }

    private final class Follower {

        private final FluxSink<T> sink;
        private final AtomicInteger calls = new AtomicInteger();
        private @Nullable T sent;

        Follower(FluxSink<T> sink) {
            this.sink = sink;
        }

        /** Leaves the work to a call that is in progress, so that values keep their order without a lock. */
        void catchUp() {
            if (calls.getAndIncrement() > 0) {
                return;
            }
            do {
                boolean last = completed;
                T now = value;
                if (now != null && !now.equals(sent)) {
                    sent = now;
                    sink.next(now);
                }
                if (last) {
                    sink.complete();
                }
            } while (calls.decrementAndGet() > 0);
        }
    }
}
