package dev.corrosion.store;

import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Current activity of a thread that must not be busy with one task for long. The thread records the start and end of
 * each task; any thread may read them.
 */
public final class ThreadActivity {

    /**
     * Task in progress.
     *
     * @param since {@link System#nanoTime} of its start
     */
    public record Span(Thread thread, long since) {}

    private volatile @Nullable Span current;

    private final LongAdder ended = new LongAdder();

    /** Records the start of a task; called by the thread itself. */
    public void begin() {
        current = new Span(Thread.currentThread(), System.nanoTime());
    }

    /** Records the end of the task. */
    public void end() {
        current = null;
        ended.increment();
    }

    /** Returns the number of tasks that have ended. An idle thread wakes up for each of them. */
    public long tasks() {
        return ended.sum();
    }

    /** Returns the task in progress; empty if the thread is idle. */
    public Optional<Span> current() {
        return Optional.ofNullable(current);
    }
}
