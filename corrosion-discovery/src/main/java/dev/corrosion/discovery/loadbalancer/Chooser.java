package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.discovery.loadbalancer.InstanceState.Phase;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Chooses the instances of one service for one caller. They take turns by weight. One that is slower than the others gets
 * fewer turns. One whose calls fail or hang, while those of the others do not, is taken out and gets single probes.
 *
 * <p>A state machine without clock and threads: times are arguments, in nanoseconds from any fixed origin near zero.
 */
final class Chooser {

    static final int FAILURES_IN_A_ROW = 5;
    static final int LATE_CALLS_IN_A_ROW = 3;

    /** The interval of the connections that check a port, and their timeout. */
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final String OTHERS_ANSWERED = " while other instances answered";
    private static final long PLAN_INTERVAL = Duration.ofMillis(250).toNanos();

    /**
     * Limit of the states of instances from other registries. The catalogue does not report when those instances leave,
     * so their states would pile up.
     */
    private static final int MAX_UNLISTED = 10_000;

    enum Outcome {
        SUCCESS,
        /** Status 4xx. Its latency is ignored, since an instance that rejects all calls would look fastest. */
        REJECTED,
        FAILURE,
        /** A failure to connect, to the instance or to another host, such as the target of a redirect. */
        REFUSED,
        CANCELLED
    }

    /** One request to one instance. */
    static final class Call {
        private final InstanceState target;
        private final long start;
        private final long lateAt;
        private final boolean probe;
        private boolean late;
        private boolean ended;

        private Call(InstanceState target, long start) {
            this.target = target;
            this.start = start;
            this.lateAt = start + target.latency.lateAfter();
            this.probe = !target.inUse();
        }
    }

    private record Key(@Nullable String id, String host, int port) {
        Key(ServiceInstance instance) {
            this(instance.getInstanceId(), instance.getHost(), instance.getPort());
        }

        /** Each call looks up a key, and the generated methods are slow until the second JIT compiler has seen them. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key
                    && port == key.port
                    && Objects.equals(host, key.host)
                    && Objects.equals(id, key.id);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * Objects.hashCode(id) + Objects.hashCode(host)) + port;
        }
    }

    final Rotation rotation = new Rotation();

    private final @Nullable String zone;
    private final RandomGenerator random;
    private final Consumer<InstanceState> onEjectedOrRestored;
    private final Consumer<InstanceState> checkPort;
    private final Map<Key, InstanceState> states = new HashMap<>();
    private final OutlierDetector failures = new OutlierDetector(FAILURES_IN_A_ROW);
    private final OutlierDetector lateCalls = new OutlierDetector(LATE_CALLS_IN_A_ROW);
    private final Queue<Call> notLateYet = new PriorityQueue<>(Comparator.comparingLong(call -> call.lateAt));

    private List<ServiceInstance> registered = List.of();
    private List<ServiceInstance> instances = List.of();
    private List<InstanceState> listed = List.of();
    private long nextPlan;
    private int badCallsInUse;

    /**
     * @param zone the zone to prefer, if any
     * @param checkPort starts to connect to an instance, and reports the result to {@link #portChecked} later
     */
    Chooser(
            @Nullable String zone,
            RandomGenerator random,
            Consumer<InstanceState> onEjectedOrRestored,
            Consumer<InstanceState> checkPort) {
        this.zone = zone;
        this.random = random;
        this.onEjectedOrRestored = onEjectedOrRestored;
        this.checkPort = checkPort;
    }

    /**
     * Sets the instances. Takes constant time if the lists are the same objects as before.
     *
     * @param inCatalogue tells which instances are new or gone
     * @param allowed those that the next call may go to, which may depend on its cookies or hints
     */
    @SuppressWarnings("ReferenceEquality")
    void update(List<ServiceInstance> inCatalogue, List<ServiceInstance> allowed, long now) {
        if (inCatalogue != registered) {
            Set<Key> gone = registered.stream().map(Key::new).collect(Collectors.toSet());
            for (ServiceInstance instance : inCatalogue) {
                if (!gone.remove(new Key(instance)) && !registered.isEmpty()) {
                    state(instance).rampStart = now;
                }
            }
            gone.forEach(states::remove);
        }
        if (inCatalogue != registered || (allowed != instances && !allowed.equals(instances))) {
            list(allowed, now);
        }
        registered = inCatalogue;
        instances = allowed;
    }

    private void list(List<ServiceInstance> all, long now) {
        if (states.size() > registered.size() + all.size() + MAX_UNLISTED) {
            states.clear();
        }
        listed = all.stream()
                .map(one -> state(one).describe(one, zone))
                .distinct()
                .toList();
        ToLongFunction<ServiceInstance> weight = one -> Shares.weight(InstanceState.metadata(one, "weight"));
        // A supplier that applies weights itself repeats instances.
        boolean weighted = listed.size() == all.size() && all.stream().anyMatch(one -> weight.applyAsLong(one) > 0);
        all.forEach(one -> state(one).weight += weighted ? (double) weight.applyAsLong(one) : 1);
        nextPlan = now;
    }

    private InstanceState state(ServiceInstance instance) {
        return states.computeIfAbsent(
                new Key(instance), key -> new InstanceState(instance, 0.5 - random.nextDouble(), onEjectedOrRestored));
    }

    /** Returns the instance whose turn it is, or null if there are no instances. */
    @Nullable ServiceInstance choose(long now) {
        advance(now);
        while (!listed.isEmpty()) {
            InstanceState state = rotation.next();
            // If every n-th call of the application fails wherever it goes, round robin may send all those calls to one
            // instance. A random delay of the suspect breaks that rhythm.
            if (state.inUse() && state.isSuspect() && (takeOut(state, now) || rotation.delay(random.nextDouble()))) {
                continue;
            } else if (!state.inUse() && now >= state.nextProbe) {
                state.probed = true;
                state.postponeProbe(now);
                nextPlan = now;
            }
            rotation.take();
            return state.instance;
        }
        return null;
    }

    /**
     * Returns the best instance for a second attempt, or null if there is none.
     *
     * @param leastInUse the number of other instances that have to be in use
     */
    @Nullable ServiceInstance chooseOther(ServiceInstance tried, int leastInUse) {
        InstanceState best = null;
        double bestScore = Double.MAX_VALUE;
        int inUse = 0;
        for (InstanceState state : listed) {
            ServiceInstance other = state.instance;
            boolean same = other.getPort() == tried.getPort() && other.getHost().equals(tried.getHost());
            if (state.weight > 0 && !same && other.isSecure() == tried.isSecure()) {
                boolean usable = state.inUse() && !state.refuses;
                inUse += usable ? 1 : 0;
                int rank = (usable ? 0 : 4) + (state.isSuspect() ? 2 : 0) + (state.local ? 0 : 1);
                // Within a rank, a weighted draw decides, so that a canary gets no more retries than calls.
                double draw = random.nextExponential() / state.weight;
                double score = rank + draw / (1 + draw);
                best = score < bestScore ? state : best;
                bestScore = Math.min(score, bestScore);
            }
        }
        return best == null || inUse < leastInUse ? null : best.instance;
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
        if (state.latency.lateAfter() < Long.MAX_VALUE) {
            notLateYet.add(call);
        }
        return call;
    }

    void end(Call call, Outcome outcome, long now) {
        findLateCalls(now);
        call.ended = true;
        InstanceState state = call.target;
        state.inFlight--;
        if (outcome == Outcome.CANCELLED) {
            if (!call.late && now - call.start > state.latency.typical()) { // probably by a timeout of the caller
                onLateCall(call, now);
            }
            return;
        }
        boolean failed = outcome == Outcome.FAILURE || outcome == Outcome.REFUSED;
        failures.add(state.failures, failed);
        if (outcome == Outcome.REFUSED) {
            check(state, now);
        }
        if ((outcome == Outcome.SUCCESS && measure(call, now)) || (!call.late && !failed)) {
            onGoodCall(call, outcome, now);
        } else if (!call.late) {
            onBadCall(call, failures, state.failures, now);
        } else if (state.phase == Phase.PAUSED && !state.probed) {
            probeAtNextTurn(state, now);
        }
    }

    /**
     * Records the latency of a call. When all instances slow down, such a sample raises the normal latency.
     *
     * @return true if the call had counted as late, but is in time by the new normal latency
     */
    private boolean measure(Call call, long now) {
        InstanceState state = call.target;
        boolean lasting = call.late && call.start > state.lastGoodCall && state.lateCalls.series >= LATE_CALLS_IN_A_ROW;
        if (state.latency.add(now - call.start, lasting, now)) {
            nextPlan = now;
            advance(now);
        }
        return lasting && now - call.start <= state.latency.lateAfter();
    }

    private void check(InstanceState state, long now) {
        if (now >= state.nextCheck) {
            state.nextCheck = now + CHECK_INTERVAL.toNanos();
            state.refuses = true;
            nextPlan = now;
            checkPort.accept(state);
        }
    }

    /** A port that is silent neither ejects its instance nor brings it back. */
    void portChecked(InstanceState state, Outcome outcome, long now) {
        state.refuses = outcome == Outcome.REFUSED || (outcome != Outcome.SUCCESS && !state.inUse());
        nextPlan = now;
        if (outcome == Outcome.SUCCESS) {
            probeAtNextTurn(state, now);
        } else if (outcome == Outcome.REFUSED && state.phase != Phase.EJECTED) {
            state.takeOut(Phase.EJECTED, "it refused a connection", now);
        }
    }

    /** A call that hangs counts against its instance as soon as it is late, and not only when it times out. */
    private void findLateCalls(long now) {
        while (!notLateYet.isEmpty() && (notLateYet.element().ended || now > notLateYet.element().lateAt)) {
            Call call = notLateYet.remove();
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
        state.lastGoodCall = Math.max(state.lastGoodCall, call.start);
        badCallsInUse = 0;
        if ((call.probe || call.late) && !state.inUse()) {
            state.restore(now);
            nextPlan = now;
        }
    }

    private void onBadCall(Call call, OutlierDetector detector, OutlierDetector.History history, long now) {
        InstanceState state = call.target;
        if (state.inUse()) {
            if (++badCallsInUse >= FAILURES_IN_A_ROW) {
                // The instances in use fail too, so trying the ejected instances again cannot make things worse.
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
            state.enter(Phase.EJECTED);
        }
    }

    private void probeAtNextTurn(InstanceState state, long now) {
        if (!state.refuses) {
            state.nextProbe = now;
            nextPlan = now;
        }
    }

    private boolean takeOut(InstanceState state, long now) {
        if (rotation.spare <= 0) {
            return false;
        } else if (failures.isOutlier(state.failures)) {
            state.takeOut(Phase.EJECTED, state.failures.series + " calls in a row failed" + OTHERS_ANSWERED, now);
        } else if (lateCalls.isOutlier(state.lateCalls)) {
            state.takeOut(Phase.PAUSED, state.lateCalls.series + " calls in a row were late" + OTHERS_ANSWERED, now);
        } else {
            return false;
        }
        nextPlan = now;
        advance(now);
        return true;
    }

    private void advance(long now) {
        findLateCalls(now);
        if (now >= nextPlan) {
            listed.stream().filter(state -> state.refuses).forEach(state -> check(state, now));
            rotation.fill(listed, now);
            nextPlan = now + PLAN_INTERVAL;
        }
    }

    /** Returns the instances of the list, with the calls that have become late until now taken into account. */
    List<InstanceState> listed(long now) {
        advance(now);
        return listed;
    }
}
