package dev.corrosion.discovery.loadbalancer;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Weighted round robin by stride scheduling. Each instance is due one stride, the inverse of its rate, after its last
 * turn, on a virtual clock. Instances with equal rates take turns in a fixed order. Not thread-safe.
 */
final class Rotation {

    /** The place of an instance. It is kept while the instance is not in the rotation. */
    static final class Turn {
        private double last;
        private double stride;
        private boolean delayed;
        private double due;

        private void schedule(double rate, double clock) {
            stride = 1 / rate;
            due = Math.min(last, clock + stride) + stride; // a delay may stem from other rates
        }
    }

    private final PriorityQueue<InstanceState> queue =
            new PriorityQueue<>((one, other) -> Double.compare(one.turn.due, other.turn.due));
    private double clock;

    /** Gives a new instance its place, so that it is due after this fraction of a round. */
    void place(InstanceState state, double fraction) {
        state.turn.last = clock - (1 - fraction) / Math.max(state.weight, 1);
    }

    void clear() {
        queue.clear();
    }

    void add(InstanceState state, double rate) {
        state.turn.schedule(rate, clock);
        queue.add(state);
    }

    /** Removes the instance that is due. The caller puts it back. */
    InstanceState next() {
        return queue.remove();
    }

    @Nullable InstanceState peek() {
        return queue.peek();
    }

    /**
     * Puts an instance back for a later place in this round, unless it has been delayed already.
     *
     * @param after the instance that it has to follow, if that is due in this round
     * @param fraction random, at least 0 and less than 1
     */
    boolean delay(InstanceState state, InstanceState after, double fraction) {
        Turn turn = state.turn;
        if (turn.delayed) {
            return false;
        }
        double least = Math.min(after.turn.due - turn.due, turn.stride);
        turn.delayed = true;
        turn.last += least + (1 - fraction) * (turn.stride - least);
        turn.due = turn.last + turn.stride;
        return queue.add(state);
    }

    /** Puts an instance back for the next round. One that has missed turns does not catch up on them. */
    void take(InstanceState state, double rate) {
        clock = Math.max(clock, state.turn.due);
        state.turn.last = clock;
        state.turn.delayed = false;
        add(state, rate);
    }
}
