package dev.corrosion.node.runtime;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The timers of a state machine, which can be cancelled by their events. Waking up costs an idle node more than its work does. Event loop only. */
public final class Timers<E> {

    private final EventLoop loop;
    private final Consumer<E> fired;
    private final Map<E, Runnable> cancellations = new HashMap<>();

    public Timers(EventLoop loop, Consumer<E> fired) {
        this.loop = loop;
        this.fired = fired;
    }

    public void start(Duration delay, E event) {
        cancellations.put(event, loop.scheduleRevocable(delay, () -> {
            cancellations.remove(event);
            fired.accept(event);
        }));
    }

    /** Cancels the timer with this event, unless it has fired. */
    public void cancel(E event) {
        Runnable cancellation = cancellations.remove(event);
        if (cancellation != null) {
            cancellation.run();
        }
    }
}
