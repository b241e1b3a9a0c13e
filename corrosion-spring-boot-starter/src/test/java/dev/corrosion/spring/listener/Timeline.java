package dev.corrosion.spring.listener;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Delayed;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** Scheduler with a clock that the test moves. One task runs at a time, until it ends or lets time pass. */
@SuppressWarnings("FutureReturnValueIgnored") // handles have no result
final class Timeline implements TaskScheduler {

    /** Half a minute before 29 February begins in Berlin. */
    static final Instant START = Instant.parse("2028-02-28T22:59:30Z");

    private static final String THREAD = "timeline";

    private record Event(Instant time, long order, Runnable action) {}

    private final PriorityBlockingQueue<Event> events =
            new PriorityBlockingQueue<>(100, Comparator.comparing(Event::time).thenComparing(Event::order));
    private final AtomicLong order = new AtomicLong();
    private final Semaphore turn = new Semaphore(0);
    private volatile Instant now = START;

    /** Exceptions of tasks. */
    final List<RuntimeException> errors = new CopyOnWriteArrayList<>();

    long millis() {
        return Duration.between(START, now).toMillis();
    }

    /** Moves the clock from task to task, each time when {@code settle} has returned. */
    void advanceTo(int second, Runnable settle) {
        Instant end = START.plusSeconds(second);
        settle.run();
        while (now.isBefore(end)) {
            Event next = events.peek();
            now = next == null || next.time().isAfter(end) ? end : Collections.max(List.of(now, next.time()));
            settle.run();
        }
    }

    void runDueTasks() {
        for (Event next = events.peek(); next != null && !next.time().isAfter(now); next = events.peek()) {
            events.remove().action().run();
            turn.acquireUninterruptibly();
        }
    }

    /** Runs an action as a task and waits for it, unless the caller is a task. */
    void inTurn(Runnable action) {
        if (Thread.currentThread().getName().equals(THREAD)) {
            action.run();
        } else {
            CompletableFuture.runAsync(action, task -> schedule(task, now)).join();
        }
    }

    /** Lets the calling task take time. */
    void spend(int seconds) {
        Semaphore over = new Semaphore(0);
        events.add(new Event(now.plusSeconds(seconds), order.incrementAndGet(), over::release));
        turn.release();
        over.acquireUninterruptibly();
    }

    private Handle repeat(
            Handle handle, Runnable task, @Nullable Instant time, Function<Instant, @Nullable Instant> next) {
        if (time == null) {
            return handle;
        }
        Thread thread = new Thread(() -> {
            try {
                if (!handle.isCancelled()) {
                    task.run();
                }
            } catch (RuntimeException e) {
                errors.add(e);
            } finally {
                repeat(handle, task, handle.isCancelled() ? null : next.apply(time), next);
                turn.release();
            }
        });
        thread.setName(THREAD);
        thread.setDaemon(true);
        events.add(new Event(time, order.incrementAndGet(), thread::start));
        return handle;
    }

    @Override
    public Clock getClock() {
        return ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
        SimpleTriggerContext context = new SimpleTriggerContext(getClock());
        return repeat(new Handle(), task, trigger.nextExecution(context), last -> trigger.nextExecution(context));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Instant time) {
        return repeat(new Handle(), task, time, last -> null);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant first, Duration period) {
        return repeat(new Handle(), task, first, last -> last.plus(period));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
        return scheduleAtFixedRate(task, now, period);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant first, Duration delay) {
        return repeat(new Handle(), task, first, last -> now.plus(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
        return scheduleWithFixedDelay(task, now, delay);
    }

    /** Serves only to cancel a task. */
    private static final class Handle extends CompletableFuture<Void> implements ScheduledFuture<Void> {
        @Override
        public long getDelay(TimeUnit unit) {
            return 0;
        }

        @Override
        public int compareTo(Delayed other) {
            return 0;
        }
    }
}
