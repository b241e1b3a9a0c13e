package dev.corrosion.node.runtime;

import dev.corrosion.store.ThreadActivity;
import java.time.Duration;
import java.util.Set;

/**
 * Event loop in real time that cuts pauses short. Timeouts keep their length, so a busy machine does not reach them
 * sooner.
 */
public final class HurriedLoop implements EventLoop {

    /** Classes whose timers are all pauses: before a snapshot is asked for again, and before a row is compared again. */
    private static final Set<String> PAUSING = Set.of("SnapshotClient", "VerifyRound");

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final EventLoop loop;

    public HurriedLoop(EventLoop loop) {
        this.loop = loop;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        boolean pause = PAUSING.contains(task.getClass().getNestHost().getSimpleName());
        loop.schedule(pause ? PAUSE : delay, task);
    }

    @Override
    public Runnable scheduleRevocable(Duration delay, Runnable task) {
        return loop.scheduleRevocable(delay, task);
    }

    @Override
    public long now() {
        return loop.now();
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public ThreadActivity occupation() {
        return loop.occupation();
    }

    @Override
    public void close() {
        loop.close();
    }
}
