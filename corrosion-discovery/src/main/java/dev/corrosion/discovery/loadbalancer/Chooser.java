package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.discovery.loadbalancer.InstanceState.Phase;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Chooses the instances of one service for one caller. They take turns by weight, and none gets more than its turn for
 * answering fast. One that is slower than the others gets fewer turns. One whose calls fail or hang, while those of the
 * others do not, is taken out and gets single probes.
 *
 * <p>A state machine without clock and threads: times are arguments, in nanoseconds from any fixed origin near zero.
 */
final class Chooser {

    static final int FAILURES_IN_A_ROW = 5;
    private static final int LATE_CALLS_IN_A_ROW = 3;

    /** A zone keeps its calls while it has two thirds of the capacity of an average zone. */
    private static final double ZONE_HEADROOM = 1.5;

    private static final long PLAN_INTERVAL = Duration.ofMillis(250).toNanos();

    /** An instance that comes back later counts as new. Lists that depend on the request bring it back sooner. */
    private static final long FORGOTTEN_AFTER = Duration.ofSeconds(5).toNanos();

    enum Outcome {
        SUCCESS,
        /** Status 4xx. Its latency is ignored, since an instance that rejects all calls would look fastest. */
        REJECTED,
        FAILURE,
        CANCELLED
    }

    /** One request to one instance. */
    static final class Call {
        final InstanceState target;
        private final long start;
        private final boolean probe;
        private boolean late;
        private boolean ended;

        private Call(InstanceState target, long start) {
            this.target = target;
            this.start = start;
            this.probe = !target.inUse();
        }
    }

    private record Key(@Nullable String id, String host, int port) {
        Key(ServiceInstance instance) {
            this(instance.getInstanceId(), instance.getHost(), instance.getPort());
        }
    }

    private final @Nullable String zone;
    private final RandomGenerator random;
    private final Consumer<InstanceState> onEjectedOrRestored;
    private final Map<Key, InstanceState> states = new HashMap<>();
    private final Rotation rotation = new Rotation();
    private final Latencies latencies = new Latencies();
    private final OutlierDetector failures = new OutlierDetector(FAILURES_IN_A_ROW);
    private final OutlierDetector lateCalls = new OutlierDetector(LATE_CALLS_IN_A_ROW);

    /** Calls that are not late yet, in the order of their start. */
    private final Deque<Call> recent = new ArrayDeque<>();

    private List<ServiceInstance> instances = List.of();
    private List<InstanceState> listed = List.of();
    private int zones;

    /** Factor for the weights outside of the preferred zone; 0 while that needs no help. */
    double shareOfOtherZones;

    /** The part of their weight that the instances without a rule have. A canary shrinks with them, to keep its share. */
    private double shareOfRest;

    /** Number of further instances that may be taken out. */
    private int spare;

    private long nextPlan;
    private int badCallsInUse;

    /** @param zone the zone to prefer, if any */
    Chooser(@Nullable String zone, RandomGenerator random, Consumer<InstanceState> onEjectedOrRestored) {
        this.zone = zone;
        this.random = random;
        this.onEjectedOrRestored = onEjectedOrRestored;
    }

    /** Sets the instances to choose from. Takes constant time if the list is the same object as before. */
    @SuppressWarnings("ReferenceEquality")
    void update(List<ServiceInstance> now, long time) {
        if (now != instances && !now.equals(instances)) {
            list(now, time);
        }
        instances = now;
    }

    private void list(List<ServiceInstance> all, long now) {
        listed.forEach(state -> state.unlistedSince = now);
        states.values().removeIf(state -> now - state.unlistedSince > FORGOTTEN_AFTER);
        boolean first = states.isEmpty();
        Set<ServiceInstance> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
        distinct.addAll(all);
        boolean repeated = distinct.size() < all.size(); // by a supplier that applies weights itself
        boolean weighted = !repeated && all.stream().anyMatch(instance -> weight(instance) > 0);
        Set<String> zoneNames = new HashSet<>();
        List<InstanceState> next = new ArrayList<>();
        int offset = random.nextInt(all.size() + 1);
        for (ServiceInstance instance : all) {
            InstanceState state = states.computeIfAbsent(new Key(instance), key -> new InstanceState(instance));
            boolean isNew = state.calls == 0 && state.weight == 0;
            if (state.unlistedSince != Long.MAX_VALUE) {
                state.unlistedSince = Long.MAX_VALUE;
                state.instance = instance;
                state.weight = 0;
                state.local = zone == null || zone.equalsIgnoreCase(metadata(instance, "zone"));
                String rule = metadata(instance, Shares.METADATA);
                state.hasShareOfRule = !rule.isEmpty() && !rule.equals(Shares.REST.sentence());
                next.add(state);
            }
            state.weight += weighted ? weight(instance) : 1;
            if (isNew) {
                rotation.place(state, ((next.size() + offset) % all.size() + 0.5) / all.size());
                state.rampStart = first ? InstanceState.NEVER : now;
            }
            zoneNames.add(metadata(instance, "zone").toLowerCase(Locale.ROOT));
        }
        listed = next;
        zones = zoneNames.size();
        nextPlan = now;
    }

    static String metadata(ServiceInstance instance, String key) {
        Map<String, String> metadata = instance.getMetadata();
        return metadata == null ? "" : String.valueOf(metadata.getOrDefault(key, ""));
    }

    private static int weight(ServiceInstance instance) {
        String text = metadata(instance, "weight").strip();
        boolean number = !text.isEmpty() && text.length() < 10 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Integer.parseInt(text) : 1;
    }

    /** Returns the instance whose turn it is, or null if there are no instances. */
    @Nullable ServiceInstance choose(long now) {
        advance(now);
        while (!listed.isEmpty()) {
            InstanceState state = rotation.next();
            if (state.inUse() && isSuspect(state)) {
                if (takeOut(state, now) || delay(state)) {
                    continue;
                }
            } else if (!state.inUse() && now >= state.nextProbe) {
                state.probed = true;
                state.postponeProbe(now);
                nextPlan = now;
            }
            rotation.take(state, rate(state, now));
            return state.instance;
        }
        return null;
    }

    /** One late call is not enough, since a delay of the next ones would also delay finding an instance that hangs. */
    private static boolean isSuspect(InstanceState state) {
        return state.failures.series > 0 || state.lateCalls.series > 1;
    }

    /** Gives the place of an instance to another one, in case that each n-th call is a bad one wherever it goes. */
    private boolean delay(InstanceState state) {
        InstanceState next = rotation.peek();
        return next != null && rotation.delay(state, isSuspect(next) ? state : next, random.nextDouble());
    }

    /** Returns the best instance for a retry, or null if there is no other one. */
    @Nullable ServiceInstance chooseOther(Collection<ServiceInstance> tried, long now) {
        advance(now);
        List<Key> keys = tried.stream().map(Key::new).toList();
        InstanceState best = null;
        double bestScore = Double.MAX_VALUE;
        for (InstanceState state : listed) {
            if (state.weight > 0 && !keys.contains(new Key(state.instance))) {
                int rank = (state.inUse() ? 0 : 4) + (state.badCallsInARow() > 0 ? 2 : 0) + (state.local ? 0 : 1);
                // Within a rank, a weighted draw decides, so that a canary gets no more retries than calls.
                double draw = random.nextExponential() / state.weight;
                double score = rank + draw / (1 + draw);
                best = score < bestScore ? state : best;
                bestScore = Math.min(score, bestScore);
            }
        }
        return best == null ? null : best.instance;
    }

    /** Returns null for an instance that this chooser does not know. */
    @Nullable Call start(ServiceInstance instance, long now) {
        InstanceState state = states.get(new Key(instance));
        if (state == null) {
            return null;
        }
        state.inFlight++;
        state.calls++;
        Call call = new Call(state, now);
        recent.add(call);
        return call;
    }

    /** Has no effect if the call has ended already. */
    void end(Call call, Outcome outcome, long now) {
        if (call.ended) {
            return;
        }
        findLateCalls(now);
        call.ended = true;
        InstanceState state = call.target;
        state.inFlight--;
        if (outcome == Outcome.CANCELLED) {
            if (!call.late && now - call.start > latencies.typical()) { // probably by a timeout of the caller
                onLateCall(call, now);
            }
            return;
        }
        failures.add(state.failures, outcome == Outcome.FAILURE);
        if (outcome == Outcome.SUCCESS) {
            latencies.add(state.excess, now - call.start, call.probe, now);
        }
        if (call.late) {
            if (state.phase == Phase.PAUSED && !state.probed) {
                probeAtNextTurn(state, now);
            }
        } else if (outcome == Outcome.FAILURE) {
            onBadCall(call, failures, state.failures, now);
        } else {
            onGoodCall(call, outcome, now);
        }
    }

    /** A call that hangs counts against its instance as soon as it is late, and not only when it times out. */
    private void findLateCalls(long now) {
        long lateAfter = Latencies.LATE * latencies.typical();
        while (!recent.isEmpty() && (recent.element().ended || now - recent.element().start > lateAfter)) {
            Call call = recent.remove();
            if (!call.ended) {
                onLateCall(call, now);
            }
        }
    }

    private void onLateCall(Call call, long now) {
        call.late = true;
        lateCalls.add(call.target.lateCalls, true);
        onBadCall(call, lateCalls, call.target.lateCalls, now);
    }

    private void onGoodCall(Call call, Outcome outcome, long now) {
        InstanceState state = call.target;
        if (outcome == Outcome.SUCCESS) {
            lateCalls.add(state.lateCalls, false);
        }
        state.lateCalls.series = 0;
        badCallsInUse = 0;
        if (call.probe && !state.inUse()) {
            boolean ejected = state.phase == Phase.EJECTED;
            state.restore(now);
            nextPlan = now;
            if (ejected) {
                onEjectedOrRestored.accept(state);
            }
        }
    }

    private void onBadCall(Call call, OutlierDetector detector, OutlierDetector.History history, long now) {
        InstanceState state = call.target;
        if (state.inUse()) {
            if (++badCallsInUse >= FAILURES_IN_A_ROW) { // those that are out can be no worse
                badCallsInUse = FAILURES_IN_A_ROW;
                listed.stream().filter(other -> !other.inUse()).forEach(other -> probeAtNextTurn(other, now));
            }
            if (zone != null && history.series == LATE_CALLS_IN_A_ROW) {
                nextPlan = now;
            }
        } else if (call.probe && !detector.isConclusive(history, ++state.badProbes)) {
            probeAtNextTurn(state, now);
        } else if (call.probe) {
            state.badProbes = 0;
            if (state.phase == Phase.PAUSED) {
                state.phase = Phase.EJECTED;
                onEjectedOrRestored.accept(state);
            }
        }
    }

    private void probeAtNextTurn(InstanceState state, long now) {
        state.nextProbe = now;
        nextPlan = now;
    }

    private boolean takeOut(InstanceState state, long now) {
        if (spare <= 0) {
            return false;
        } else if (failures.isOutlier(state.failures)) {
            state.takeOut(Phase.EJECTED, state.failures.series + " calls in a row failed", now);
            onEjectedOrRestored.accept(state);
        } else if (lateCalls.isOutlier(state.lateCalls)) {
            state.takeOut(Phase.PAUSED, state.lateCalls.series + " calls in a row were late", now);
        } else {
            return false;
        }
        plan(now);
        return true;
    }

    private void advance(long now) {
        findLateCalls(now);
        if (now >= nextPlan) {
            plan(now);
        }
    }

    /** Fills the rotation anew, and notes when that has to be done again. */
    private void plan(long now) {
        nextPlan = Long.MAX_VALUE;
        List<InstanceState> candidates = new ArrayList<>();
        spare = (int) listed.stream().filter(state -> state.weight > 0).count() / 2;
        double rest = 0;
        double restInUse = 0;
        for (InstanceState state : listed) {
            if (state.weight == 0) {
                continue;
            }
            if (!state.inUse() && spare-- <= 0) { // a list can shrink until more than half of it is out
                state.nextProbe = now;
            }
            rest += state.hasShareOfRule ? 0 : state.weight;
            restInUse += state.hasShareOfRule || !state.inUse() ? 0 : state.weight * share(state, now);
            if (state.inUse() || now >= state.nextProbe) {
                candidates.add(state);
            } else {
                nextPlan = Math.min(nextPlan, state.nextProbe);
            }
        }
        shareOfRest = restInUse == 0 ? 1 : restInUse / rest;
        shareOfOtherZones = zone == null ? 1 : shareOfOtherZones(candidates, now);
        rotation.clear();
        for (InstanceState state : candidates) {
            if (state.local || shareOfOtherZones > 0) {
                rotation.add(state, rate(state, now));
            }
        }
    }

    /** Returns the factor for the weights in other zones at which these get the calls that the own zone cannot take. */
    private double shareOfOtherZones(List<InstanceState> candidates, long now) {
        double local = 0;
        double remote = 0;
        double capacity = 0;
        for (InstanceState state : candidates) {
            double rate = state.weight * share(state, now);
            local += state.local ? rate : 0;
            remote += state.local ? 0 : rate;
            if (state.local && state.inUse()) {
                // Without calls to others, the only instance of a zone could never be found to be an outlier.
                boolean suspect = state.badCallsInARow() >= LATE_CALLS_IN_A_ROW;
                capacity += suspect ? rate / 2 : rate;
                nextPlan = suspect ? Math.min(nextPlan, now + PLAN_INTERVAL) : nextPlan;
            }
        }
        double averageZone = listed.stream().mapToDouble(state -> state.weight).sum() / zones;
        double kept = Math.min(1, ZONE_HEADROOM * capacity / averageZone);
        return kept == 0 || remote == 0 ? 1 : local * (1 - kept) / (kept * remote);
    }

    private double rate(InstanceState state, long now) {
        double share = share(state, now);
        if (share < 1) {
            nextPlan = Math.min(nextPlan, now + PLAN_INTERVAL);
        }
        return state.weight * share * (state.hasShareOfRule ? shareOfRest : 1) * (state.local ? 1 : shareOfOtherZones);
    }

    /** Returns the part of its weight that an instance has at present. */
    double share(InstanceState state, long now) {
        return state.inUse() ? Math.max(Latencies.MIN_SHARE, state.ramp(now) * latencies.share(state.excess, now)) : 1;
    }

    /** Returns the instances of the list, with the calls that have become late until now taken into account. */
    List<InstanceState> listed(long now) {
        advance(now);
        return listed;
    }
}
