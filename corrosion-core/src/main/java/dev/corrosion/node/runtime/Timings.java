package dev.corrosion.node.runtime;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionObserver;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeMetric;
import dev.corrosion.Operations;
import dev.corrosion.Timing;
import dev.corrosion.internal.QueuedLog;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** Measures durations: keeps the distribution of the last minutes and notifies observers. Thread-safe. */
public final class Timings {

    private static final QueuedLog log = new QueuedLog(Timings.class);

    private final LongSupplier nanoTime;
    private final Map<Timing, DurationHistogram> recent = new EnumMap<>(Timing.class);
    private final List<CorrosionObserver> observers = new CopyOnWriteArrayList<>();

    /** @param nanoTime monotonic clock */
    Timings(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        for (Timing what : Timing.values()) {
            recent.put(what, new DurationHistogram(nanoTime));
        }
    }

    /** Returns nanoseconds of any origin, for {@link #since}. */
    public long now() {
        return nanoTime.getAsLong();
    }

    /** Records the duration from a result of {@link #now} until now. */
    public void since(Timing what, long begun) {
        took(what, now() - begun);
    }

    public void took(Timing what, long nanos) {
        long duration = Math.max(0, nanos);
        Objects.requireNonNull(recent.get(what)).record(duration);
        for (CorrosionObserver observer : observers) {
            try {
                observer.took(what, duration);
            } catch (RuntimeException e) {
                log.warn("An observer of the node failed", e);
            }
        }
    }

    /** Tells the observers of a counter that has counted for the first time. */
    public void announce(NodeMetric counter) {
        for (CorrosionObserver observer : observers) {
            try {
                observer.counted(counter);
            } catch (RuntimeException e) {
                log.warn("An observer of the node failed", e);
            }
        }
    }

    public synchronized void observe(CorrosionObserver observer) {
        if (observers.size() >= Operations.MAX_OBSERVERS) {
            throw new CorrosionException("the node already has " + Operations.MAX_OBSERVERS
                    + " observers: let one of them forward to several");
        }
        observers.add(observer);
    }

    public List<NodeActivity.Latency> latencies() {
        List<NodeActivity.Latency> latencies = new ArrayList<>();
        recent.forEach((what, durations) -> {
            if (durations.recent() > 0) {
                latencies.add(new NodeActivity.Latency(
                        what, durations.count(), durations.quantile(0.5), durations.quantile(0.99), durations.max()));
            }
        });
        return latencies;
    }
}
