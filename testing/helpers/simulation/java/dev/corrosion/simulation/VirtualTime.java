package dev.corrosion.simulation;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.PriorityQueue;
import java.util.function.Supplier;

/** Virtual time with its scheduled tasks, ordered by time and then by insertion. The tests of the core and the benchmarks share it. */
public final class VirtualTime {

    /** Time at which every world begins. */
    private static final Instant BEGINNING = Instant.parse("2030-01-01T00:00:00Z");

    private record Entry(long at, long order, Runnable task) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            return at == other.at ? Long.compare(order, other.order) : Long.compare(at, other.at);
        }
    }

    private final PriorityQueue<Entry> agenda = new PriorityQueue<>();
    private long now;
    private long order;

    /** Returns the nanoseconds since the beginning. */
    public long now() {
        return now;
    }

    public void in(Duration delay, Runnable task) {
        schedule(delay.toNanos(), task);
    }

    public void schedule(long delayNanos, Runnable task) {
        agenda.add(new Entry(now + Math.max(0, delayNanos), order++, task));
    }

    /** Runs all tasks up to this time. */
    public void runUntil(long end) {
        boolean ran;
        do {
            ran = step(end);
        } while (ran);
    }

    /** Runs the next task if it is not later than this time, and returns whether there was one. */
    public boolean step(long until) {
        Entry next = agenda.peek();
        if (next == null || next.at() > until) {
            now = Math.max(now, until);
            return false;
        }
        agenda.remove();
        now = next.at();
        next.task().run();
        return true;
    }

    /** Returns the wall clock of a host. */
    public Clock clock(Duration skew) {
        return clock(() -> skew);
    }

    public Clock clock(Supplier<Duration> skew) {
        return new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                throw new UnsupportedOperationException();
            }

            @Override
            public Instant instant() {
                return BEGINNING.plus(skew.get()).plusNanos(now);
            }
        };
    }
}
