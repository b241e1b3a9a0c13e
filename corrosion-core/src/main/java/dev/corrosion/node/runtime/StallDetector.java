package dev.corrosion.node.runtime;

import dev.corrosion.internal.QueuedLog;
import dev.corrosion.store.ThreadActivity;
import dev.corrosion.store.ThreadActivity.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Detects when the event loop or the writer thread is stuck in one task. Logs the stack trace once, and a second line
 * when the task has ended.
 */
public final class StallDetector implements AutoCloseable {

    /**
     * Duration from which a thread counts as stalled. Events take milliseconds, and writes time out earlier by default.
     */
    static final Duration THRESHOLD = Duration.ofSeconds(5);

    /** The same for a thread that may be writing a whole database. */
    static final Duration COPY_THRESHOLD = Duration.ofMinutes(5);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final QueuedLog log = new QueuedLog(StallDetector.class);

    private final Map<String, ThreadActivity> watched;
    private final Predicate<ThreadActivity> copying;
    private final LongAdder stalls;
    private final Runnable stop;

    /** Reported stalls by thread name. Accessed by the periodic check only. */
    private final Map<String, Span> reported = new LinkedHashMap<>();

    private volatile List<String> current = List.of();

    /**
     * Starts the detector.
     *
     * @param watched threads by display name
     * @param copying whether a thread may be installing the copy of a joining node
     * @param stalls counts the stalls
     */
    public StallDetector(
            Host host, Map<String, ThreadActivity> watched, Predicate<ThreadActivity> copying, LongAdder stalls) {
        this.copying = copying;
        this.watched = Map.copyOf(watched);
        this.stalls = stalls;
        this.stop = host.every("watch", INTERVAL, () -> check(System.nanoTime()));
    }

    /** @param now value of {@link System#nanoTime} */
    void check(long now) {
        List<String> stalled = new ArrayList<>();
        watched.forEach((name, occupation) -> {
            Span at = occupation.current().orElse(null);
            Span known = reported.get(name);
            if (known != null && !known.equals(at)) {
                reported.remove(name);
                log.warn("Resolved: the {} continues", name);
            }
            Duration threshold = copying.test(occupation) ? COPY_THRESHOLD : THRESHOLD;
            if (at != null && now - at.since() > threshold.toNanos()) {
                long seconds = TimeUnit.NANOSECONDS.toSeconds(now - at.since());
                stalled.add("the " + name + " has been busy with one task for " + seconds
                        + " s; see the stack trace in the log");
                if (reported.putIfAbsent(name, at) == null) {
                    stalls.increment();
                    log.warn("The {} has been busy with one task for {} s:{}", name, seconds, stack(at.thread()));
                }
            }
        });
        current = List.copyOf(stalled);
    }

    private static String stack(Thread thread) {
        StringBuilder text = new StringBuilder();
        for (StackTraceElement frame : thread.getStackTrace()) {
            text.append(System.lineSeparator()).append("\tat ").append(frame);
        }
        return text.toString();
    }

    /** Returns a description of each stalled thread. */
    public List<String> stalled() {
        return current;
    }

    @Override
    public void close() {
        stop.run();
    }
}
