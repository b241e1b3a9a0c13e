package dev.corrosion.simulation.simulator;

import dev.corrosion.simulation.VirtualTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Cores that the threads of several machines share equally, as under a fair scheduler. No thread gets more than one core. */
public final class Processor {

    /** @param end value of {@link Processor#progress} at which the job is done */
    private record Job(double end, long order, Runnable done) {}

    private final VirtualTime time;
    private final PriorityQueue<Job> jobs =
            new PriorityQueue<>(Comparator.comparingDouble(Job::end).thenComparingLong(Job::order));
    private double cores;

    /** Nanoseconds of CPU time that a thread would have got if it had been busy whenever any was. */
    private double progress;

    private double usedNanos;
    private long updatedAt;

    /** Number of the latest plan. Timers cannot be cancelled, so those of earlier plans do nothing. */
    private long plans;

    Processor(VirtualTime time, double cores) {
        this.time = time;
        this.cores = cores;
    }

    /** Spends CPU time for a thread, which must wait for the callback before it asks again. */
    public void spend(long nanos, Runnable done) {
        update();
        jobs.add(new Job(progress + (double) nanos, plans, done));
        plan();
    }

    public void setCores(double available) {
        update();
        cores = available;
        plan();
    }

    /** Returns the CPU time of all threads so far. */
    public double usedSeconds() {
        update();
        return usedNanos / 1e9;
    }

    private double share() {
        return jobs.isEmpty() ? 0 : Math.min(1, cores / jobs.size());
    }

    private void update() {
        double gained = (double) (time.now() - updatedAt) * share();
        progress += gained;
        usedNanos += gained * jobs.size();
        updatedAt = time.now();
    }

    private void plan() {
        long plan = ++plans;
        Job next = jobs.peek();
        if (next != null) {
            time.in(Duration.ofNanos(Math.round((next.end() - progress) / share())), () -> {
                if (plan == plans) {
                    update();
                    jobs.remove();
                    plan();
                    next.done().run();
                }
            });
        }
    }
}
