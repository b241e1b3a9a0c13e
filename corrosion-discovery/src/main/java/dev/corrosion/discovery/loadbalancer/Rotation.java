package dev.corrosion.discovery.loadbalancer;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.ToDoubleFunction;

/**
 * Weighted round robin over one list of instances, by their weights, zones and shares. Not thread-safe.
 *
 * <p>Calls can bring different lists, for example with sticky sessions. A shared counter would let the calls with one
 * list skip turns in another list. So each instance has an account instead: a call costs the chosen instance one
 * credit, and the instances of the same list earn that credit in proportion to their rates.
 */
final class Rotation {

    /** A zone keeps its calls while it has two thirds of the capacity of an average zone. */
    private static final double ZONE_HEADROOM = 1.5;

    /** Factor for the weights outside of the preferred zone; 0 while the preferred zone can take all calls. */
    double shareOfOtherZones;

    /** Number of further instances that may be taken out: half of those that accept connections. */
    long spare;

    private final PriorityQueue<InstanceState> queue =
            new PriorityQueue<>((one, other) -> Double.compare(one.due(), other.due()));

    /** Credits that have been spent since {@link #fill}, and that the instances have yet to receive. */
    private double spent;

    void fill(List<InstanceState> listed, long now) {
        for (InstanceState state : queue) {
            state.credit += state.rate * spent;
            state.rate = 0;
        }
        queue.clear();
        spent = 0;
        List<InstanceState> all = listed.stream().filter(one -> one.weight > 0).toList();
        long accepting = all.stream().filter(state -> !state.refuses).count();
        spare = accepting / 2;
        List<InstanceState> candidates = new ArrayList<>();
        for (InstanceState state : all) {
            boolean needed = accepting == 0 || (!state.refuses && (state.inUse() || --spare < 0));
            if (needed || (!state.inUse() && now >= state.nextProbe)) {
                candidates.add(state);
            }
        }
        shareOfOtherZones = shareOfOtherZones(all, candidates, now);
        ToDoubleFunction<InstanceState> weight = state -> state.weight * (state.local ? 1 : shareOfOtherZones);
        Latency.compare(all, weight);
        // A traffic rule gives a canary a fixed percentage of the calls. When other instances are ejected or slowed
        // down, that percentage would rise. So the weight of the canary is reduced by the same factor as the total
        // weight of the other instances.
        double whole = sum(all, state -> state.hasShareOfRule ? 0 : state.weight);
        double left = sum(all, state -> state.hasShareOfRule || !state.inUse() ? 0 : state.weight * state.share(now));
        ToDoubleFunction<InstanceState> rate = state ->
                weight.applyAsDouble(state) * state.share(now) * (state.hasShareOfRule && left > 0 ? left / whole : 1);
        double total = sum(candidates, rate);
        candidates.forEach(state -> state.rate = rate.applyAsDouble(state) / total);
        candidates.stream().filter(state -> state.rate > 0).forEach(queue::add);
    }

    /**
     * Returns the factor for the weights in other zones, so that those zones get only the calls that exceed the
     * capacity of the preferred zone.
     */
    private static double shareOfOtherZones(List<InstanceState> all, List<InstanceState> candidates, long now) {
        double local = sum(candidates, state -> state.local ? state.weight * state.share(now) : 0);
        double remote = sum(candidates, state -> state.local ? 0 : state.weight * state.share(now));
        double capacity = sum(candidates, state -> state.local ? state.capacity(now) : 0);
        long zones = all.stream().map(state -> state.zone).distinct().count();
        double kept = Math.min(1, ZONE_HEADROOM * capacity * (double) zones / sum(all, state -> state.weight));
        return kept == 0 || remote == 0 ? 1 : local * (1 - kept) / (kept * remote);
    }

    private static double sum(List<InstanceState> states, ToDoubleFunction<InstanceState> value) {
        return states.stream().mapToDouble(value).sum();
    }

    InstanceState next() {
        return queue.element();
    }

    /** Gives the call to the next instance. */
    void take() {
        next().delayed = false;
        charge(queue.remove(), 1);
    }

    /**
     * Moves the next instance to a later place in this round, unless it has been delayed already.
     *
     * @param fraction random, at least 0 and less than 1
     */
    boolean delay(double fraction) {
        if (next().delayed || queue.size() == 1) {
            return false;
        }
        InstanceState state = queue.remove();
        double least = next().isSuspect() ? 0 : Math.min(1, (next().due() - state.due()) * state.rate);
        state.delayed = true;
        charge(state, least + (1 - fraction) * (1 - least));
        return true;
    }

    private void charge(InstanceState state, double credits) {
        state.credit -= credits;
        spent += credits;
        queue.add(state);
    }
}
