package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.SwimPacket.Ack;
import dev.corrosion.protocol.membership.SwimPacket.Nack;
import dev.corrosion.protocol.membership.SwimPacket.Ping;
import dev.corrosion.protocol.membership.SwimPacket.PingRequest;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds members that have failed. An idle node probes only its successor, and expects the probes of its predecessor, so each member has two
 * watchers for one packet and its answer. Failures come in groups, so after a confirmed suspicion every node probes its silent neighbours at
 * once. A node that has lost most of them may get no rumors, so it goes on along the ring.
 *
 * <p>A probe is a series of attempts with more and more helpers. Any ack ends it, so a member is accused only if no helper reaches it.
 */
final class Prober {

    /** One direct attempt, one with a few helpers, and two with many. With half of all packets lost, one probe in a thousand then fails. */
    private static final int ATTEMPTS = 4;

    /** The attempt with which the link is checked: neither the stream nor the first helpers have reached the target by then. */
    private static final int LINK_CHECK_ATTEMPT = 3;

    private static final int MAX_PROBES = RepairBudget.SHARED_PROBES;

    /** Members probed after each failure by a node that has lost two thirds of its neighbours. With four fifths dead, its search then triples in each round. */
    private static final int SEARCH_WIDTH = 4;

    private static final class Probe {
        private final long number;
        private final MemberRecord target;

        private final Set<ActorId> helpers = new HashSet<>();
        private final Set<ActorId> nacks = new LinkedHashSet<>();
        private int attempts;
        private long attemptNanos;

        /** Whether the target has been asked to refute by way of all members. */
        private boolean announced;

        /** Whether any member has sent a packet meanwhile. If none has, this node may be the one that is cut off. */
        private boolean heardOthers;

        private boolean hasCheckedLink;
        private long due;

        Probe(long number, MemberRecord target) {
            this.number = number;
            this.target = target;
        }
    }

    private final SwimConfig config;
    private final MemberTable members;
    private final Neighbours neighbours;
    private final Suspicions suspicions;
    private final MembershipUpdates news;
    private final LocalHealth health;
    private final RepairBudget budget;
    private final RoundTrips roundTrips;
    private final EffectCollector outbox;
    private final Map<ActorId, Probe> probes = new HashMap<>();

    /** When members have last sent a packet, if that was within about a period. */
    private final Map<ActorId, Long> heard = new HashMap<>();

    /** When the last pings were sent, by their numbers. Each attempt has its own, so that a late ack is told from the ack of a later ping. */
    private final Map<Long, Long> sent = BoundedMap.fifo(MAX_PROBES);

    /** Members that are alive, although neither this node nor its usual helpers have reached them. */
    private final Set<ActorId> outOfReach = Collections.newSetFromMap(BoundedMap.fifo(MAX_PROBES));

    /** Unconfirmed suspects beyond the neighbours whose time to refute is over. */
    private final Set<ActorId> overdue = new LinkedHashSet<>();

    private long numbers;
    private long periodEnd;
    private long seenConfirmations;
    private boolean probedAll;

    /** @param firstNumber number of the first probe */
    Prober(
            SwimConfig config,
            MemberTable members,
            Neighbours neighbours,
            Suspicions suspicions,
            MembershipUpdates news,
            LocalHealth health,
            RepairBudget budget,
            RoundTrips roundTrips,
            EffectCollector outbox,
            long firstNumber) {
        this.config = config;
        this.members = members;
        this.neighbours = neighbours;
        this.suspicions = suspicions;
        this.news = news;
        this.health = health;
        this.budget = budget;
        this.roundTrips = roundTrips;
        this.outbox = outbox;
        this.numbers = firstNumber;
    }

    void startPeriod(long length, long now) {
        periodEnd = now + length;
        outbox.timer(new SwimTimer.ProbePeriod(), length);
    }

    void periodDue(long now) {
        health.late(now - periodEnd);

        startPeriod(period(), now);
        probe(neighbours.successor(id -> suspicions.isConfirmed(id) || !neighbours.mayProbe(id)), now);
        probeIfSilent(neighbours.predecessor(), now);
        probedAll = false;
        for (ActorId id : suspicions.suspects()) {
            MemberRecord suspect = Objects.requireNonNull(members.get(id));
            boolean isNeighbour = neighbours.contains(id) && !budget.isExhausted();
            if (suspicions.isConfirmed(id) && (isNeighbour || suspicions.accusers(id) < Suspicions.ACCUSERS)) {
                outbox.send(suspect, ping(id, now)); // the suspect may not have heard of the suspicion
                checkLink(suspect);
            } else if (isNeighbour) {
                probe(suspect, now);
            }
        }
        probeOverdue(now);
        if (budget.isExhausted()) {
            deferNeighboursWithoutLink();
        }
    }

    /** The successor and the predecessor stay, so that each member keeps its watchers. */
    private void deferNeighboursWithoutLink() {
        for (MemberRecord neighbour : neighbours.all()) {
            if (neighbour.state() == Member.State.ALIVE
                    && roundTrips.nanosTo(neighbour.address()) < 0
                    && !neighbour.equals(neighbours.successor(id -> false))
                    && !neighbour.equals(neighbours.predecessor())) {
                budget.defer(neighbour.id());
            }
        }
    }

    /** Probes a suspect that has not refuted: a neighbour at once, and another member when the budget allows it. */
    void confirm(@Nullable MemberRecord suspect, long now) {
        if (suspect == null || neighbours.contains(suspect.id())) {
            probe(suspect, now);
        } else {
            overdue.add(suspect.id());
        }
    }

    private void probeOverdue(long now) {
        overdue.removeIf(id -> isCovered(id) || !suspicions.isOverdue(id, now));
        if (!overdue.isEmpty()) {
            List<MemberRecord> suspects = overdue.stream()
                    .map(id -> Objects.requireNonNull(members.get(id)))
                    .filter(suspect -> mayProbe(suspect.id(), now))
                    .toList();
            budget.draw(suspects, freeDistantProbes()).forEach(suspect -> probe(suspect, now));
        }
    }

    private int freeDistantProbes() {
        Set<ActorId> distant = new HashSet<>(probes.keySet());
        neighbours.all().forEach(neighbour -> distant.remove(neighbour.id()));
        return Math.max(0, budget.distantProbes() - distant.size());
    }

    /** Probes the silent neighbours if a suspicion has been confirmed, at most once in a period. */
    void lookForFurtherFailures(long now) {
        if (!probedAll && !budget.isExhausted() && seenConfirmations != suspicions.confirmations()) {
            probedAll = true;
            seenConfirmations = suspicions.confirmations();
            neighbours.all().forEach(neighbour -> probeIfSilent(neighbour, now));
        }
    }

    /** Opens the link to a deferred neighbour if the budget allows it. */
    void reconnect(long now) {
        // A probe would need further handshakes, whereas a request to refute takes the links that are open.
        budget.takeUnanswered()
                .map(members::get)
                .ifPresent(silent -> news.hear(silent.with(Member.State.SUSPECT), now));
        if (!budget.allowsReconnect()) {
            return;
        }
        MemberRecord next = neighbours.nextDeferred();
        if (next == null) {
            budget.reconnectedAll();
        } else {
            budget.reconnecting(next.id(), roundTrips.nanosTo(next.address()));
            outbox.send(next, new Ping(0, next.id()));
        }
    }

    private Ping ping(ActorId target, long now) {
        numbers++;
        if (neighbours.contains(target)) { // the ack of another member is late because of the handshake
            sent.put(numbers, now);
        }
        return new Ping(numbers, target);
    }

    /** Congestion does not lengthen the period: these probes are no repair, and their acks show when it has ended. */
    private long period() {
        return (long) (health.lag() * config.watchNanos(members.clusterSize()));
    }

    void heard(ActorId member, long now) {
        heard.put(member, now);
        probes.values().forEach(probe -> probe.heardOthers = true);
    }

    private void probeIfSilent(@Nullable MemberRecord member, long now) {
        heard.values().removeIf(at -> now - at > period());
        if (member != null && !heard.containsKey(member.id())) {
            probe(member, now);
        }
    }

    private void probe(@Nullable MemberRecord target, long now) {

        if (target != null && !isCovered(target.id()) && probes.size() < MAX_PROBES && mayProbe(target.id(), now)) {
            Probe probe = new Probe(numbers + 1, target);
            probe.announced = suspicions.isOverdue(target.id(), now);
            probes.put(target.id(), probe);
            attempt(probe, now);
        }
    }

    private boolean mayProbe(ActorId member, long now) {
        return neighbours.mayProbe(member)
                || suspicions.isSuspectedSince(member, now - config.longestSuspicionNanos(members.clusterSize()));
    }

    private boolean isCovered(ActorId member) {
        return probes.containsKey(member) || suspicions.isConfirmed(member);
    }

    private void attempt(Probe probe, long now) {
        MemberRecord target = probe.target;
        Ping ping = ping(target.id(), now);
        outbox.send(target, ping);
        probe.attempts++;
        if (probe.attempts == 2) {
            outbox.add(new SwimEffect.StreamPing(
                    target.address(), outbox.packet(target, new Ping(++numbers, target.id()))));
        } else if (probe.attempts == LINK_CHECK_ATTEMPT) {
            probe.hasCheckedLink = checkLink(target);
        }
        List<MemberRecord> helpers = helpers(probe);
        for (MemberRecord helper : helpers) {
            probe.helpers.add(helper.id());
            outbox.send(helper, new PingRequest(probe.number, target.id(), target.address()));
        }
        // Half of the helpers must be able to answer in time. The last attempt also waits for the nacks of those
        // without a link.
        long ofHelpers = helpers.stream()
                .mapToLong(this::attemptNanos)
                .sorted()
                .skip(helpers.size() / 2)
                .findFirst()
                .orElse(0);
        probe.attemptNanos = Math.max(attemptNanos(target), ofHelpers);
        await(probe, probe.attemptNanos * (probe.attempts == ATTEMPTS ? 2 : 1), now);
    }

    /**
     * Asks for a check of the link, and returns whether the budget allows it. A dead link looks like a crash if no helper reaches the
     * member, and the transport gives it up only after the suspicion has expired.
     */
    private boolean checkLink(MemberRecord member) {
        boolean allowed = budget.hasRoom() && neighbours.mayProbe(member.id());
        if (allowed) {
            outbox.add(new SwimEffect.CheckLink(member.address()));
        }
        return allowed;
    }

    /** Most links carry writes, but no probes. */
    void linkSilent(ActorId id) {
        MemberRecord member = members.get(id);
        if (member != null && member.isPresent() && !isCovered(id)) {
            checkLink(member);
        }
    }

    /** Repeats the ping of a probe on a new link, since all of its attempts may have taken a dead one. */
    void linked(ActorId member, long now) {
        Probe probe = probes.get(member);
        if (probe != null && probe.hasCheckedLink) {
            outbox.send(probe.target, ping(member, now));
        }
    }

    private List<MemberRecord> helpers(Probe probe) {
        int few = config.options().indirectProbes();
        if (probe.attempts == 1 || few == 0) {
            return List.of();
        }
        int count = budget.isExhausted() ? 1 : probe.attempts == 2 ? few : Math.max(few, Neighbours.ON_RINGS);
        // Other helpers need a handshake each. A short delay must not cause these, since they would prolong it.
        return probe.attempts > 2 && outOfReach.contains(probe.target.id()) && !health.isPoor()
                ? neighbours.except(probe.target.id(), count)
                : neighbours.sharedWith(probe.target.id(), count);
    }

    private long attemptNanos(MemberRecord member) {
        // A measured round trip already includes the delays of this node, but lags behind a growing queue.
        return Math.max(health.stretch(config.attemptNanos(0)), (long)
                (budget.slowdown() * config.attemptNanos(roundTrips.nanosTo(member.address()))));
    }

    private void await(Probe probe, long nanos, long now) {
        probe.due = now + nanos;
        outbox.timer(timer(probe), probe.due - now);
    }

    private static SwimTimer timer(Probe probe) {
        return new SwimTimer.ProbeTimeout(probe.target.id(), probe.number);
    }

    void timeoutDue(SwimTimer.ProbeTimeout timer, long now) {
        Probe probe = find(timer.target(), timer.probe());
        if (probe == null) {
            return;
        }
        MemberRecord target = members.get(timer.target());
        if (target == null
                || !target.isPresent()
                || target.incarnation() != probe.target.incarnation()
                || suspicions.isConfirmed(target.id())) {
            probes.remove(timer.target());
            if (probe.announced && target != null && target.state() == Member.State.ALIVE) {
                outOfReach.add(target.id());
                budget.falseSuspicion();
            }
        } else if (health.isPause(now - probe.due) && now - probe.due > probe.attemptNanos) {
            health.late(now - probe.due);
            probe.attemptNanos = attemptNanos(target);
            await(probe, probe.attemptNanos, now);
        } else if (probe.attempts < ATTEMPTS) {
            attempt(probe, now);
        } else if (!probe.announced && probe.heardOthers && neighbours.all().size() + 1 < members.clusterSize()) {
            // Members beyond the neighbours may reach the target. Its refutation then ends this probe.
            probe.announced = true;
            news.hear(target.with(Member.State.SUSPECT), now);
            await(probe, ATTEMPTS * probe.attemptNanos, now);
        } else {
            probes.remove(target.id());
            accuse(probe, now);
        }
    }

    /** If most helpers are silent too, the others may be cut off together with this node, and confirm nothing. */
    private void accuse(Probe probe, long now) {
        boolean heardMost = 2 * probe.nacks.size() >= probe.helpers.size();
        news.accuse(probe.target, heardMost ? probe.nacks : Set.of(), probe.heardOthers, now);
        List<MemberRecord> all = neighbours.all();
        boolean hasLostMost =
                3 * all.stream().filter(neighbour -> !isCovered(neighbour.id())).count() <= all.size();
        int width = hasLostMost && !budget.isExhausted() ? Math.min(SEARCH_WIDTH, freeDistantProbes()) : 0;
        for (int i = 0; i < width; i++) {
            probe(neighbours.after(probe.target.id(), this::isCovered), now);
        }
    }

    void answered(MemberRecord from, Ack ack, long now) {
        Long sentAt = from.id().equals(ack.subject()) ? sent.remove(ack.probe()) : null;
        if (sentAt != null) {
            outOfReach.remove(from.id());
            budget.acked(now - sentAt, roundTrips.nanosTo(from.address()));
        }
        Probe probe = probes.get(ack.subject());
        if (probe != null && ack.probe() >= probe.number && ack.probe() <= numbers) {
            probes.remove(ack.subject());
            outbox.add(new SwimEffect.CancelTimer(timer(probe)));
            if (!from.id().equals(ack.subject()) && !probe.hasCheckedLink) {
                checkLink(probe.target); // only a helper reaches the target, and requests would hang on a dead link
            }
        }
    }

    /** Records that a helper is alive but did not reach the member. */
    void notReached(ActorId helper, Nack nack) {
        Probe probe = find(nack.subject(), nack.probe());
        if (probe != null && probe.helpers.contains(helper)) {
            probe.nacks.add(helper);
        }
    }

    private @Nullable Probe find(ActorId target, long number) {
        Probe probe = probes.get(target);
        return probe != null && probe.number == number ? probe : null;
    }
}
