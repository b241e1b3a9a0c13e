package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.protocol.membership.MemberRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much repair the network can take from this node. Repair is what membership sends because something has failed: further attempts
 * of probes, rumors, and above all handshakes. The budget shrinks when acks come late or a suspicion proves false, since more repair then only
 * fills the queue that has caused it. Failed probes do not count: they would slow the node down when many members die.
 *
 * <p>A member that returns after an outage is <em>deferred</em> until it has sent a packet itself: it is alive, but gets nothing that other paths
 * can carry. The node reconnects to one deferred neighbour at a time. The slower that handshake is, and the more members the outage has hit,
 * the longer is the pause before the next. A node with an exhausted budget also defers neighbours to which it has never had a link.
 */
final class RepairBudget {

    /** What each punctual ack leaves of the slowdown, so that the pause of one member is forgotten within seconds. */
    private static final double RECOVERY = 0.6;

    /** Without any ack, the slowdown halves in this time. */
    private static final long HALF_LIFE = Duration.ofSeconds(20).toNanos();

    /** Members that are lost within this time of each other count as hit by one outage. */
    private static final long SAME_OUTAGE = Duration.ofSeconds(15).toNanos();

    /** The nodes spread their first handshakes over this time for each further member of the outage. Bridges have its first third to themselves. */
    private static final long SPREAD = Duration.ofMillis(1500).toNanos();

    private static final long MAX_SPREAD = Duration.ofSeconds(30).toNanos();

    /** The pause for each member of the outage, as a multiple of the delay of a handshake. All nodes together then use about a tenth of a slow link. */
    private static final int PAUSE_PER_DELAY = 60;

    private static final long MAX_PAUSE = Duration.ofMinutes(1).toNanos();
    private static final int MAX_CONTACTS = 2;

    /** Probes beyond the neighbours that all accusing nodes run at a time. A node that alone has missed the deaths of 800 members needs a few turns. */
    static final int SHARED_PROBES = 128;

    /** Nodes of a cluster that look for its other parts in each period. Each needs a handshake, and one that succeeds is enough. */
    private static final int SEARCHERS = 6;

    /** The transport has given up by then. */
    private static final long HANDSHAKE_TIMEOUT = Duration.ofSeconds(6).toNanos();

    /** @param expected the time that the handshake takes on an empty link */
    private record Handshake(ActorId member, long began, long expected) {}

    private final SwimConfig config;
    private final RandomGenerator random;
    private final double maxSlowdown;
    private final IntSupplier others;

    /** When members became suspect or down. */
    private final Map<ActorId, Long> lostAt = new HashMap<>();

    /** When nodes have last accused a member. */
    private final Map<ActorId, Long> accusers = BoundedMap.fifo(SHARED_PROBES);

    private final Set<ActorId> deferred = new HashSet<>();
    private final Set<ActorId> contacts = new LinkedHashSet<>();
    private long now;
    private double slowdown;
    private long slowdownAt;
    private int outageSize;
    private long outageEndedAt;
    private @Nullable Long lastDownAt;

    /** Position of this node in the spread, from 0 to 1. */
    private double turn;

    private @Nullable Handshake last;
    private long lastDelay;
    private boolean awaitsAnswer;

    /** @param others returns the number of present members without this node */
    RepairBudget(SwimConfig config, Lifeguard lifeguard, IntSupplier others, RandomGenerator random) {
        this.others = others;
        this.config = config;
        this.random = random;
        this.maxSlowdown = lifeguard.isOn() ? config.options().maxHealthMultiplier() : 1;
    }

    /** Sets the time of the event that is being handled. */
    void advance(long time) {
        now = time;
    }

    /** Returns the factor by which attempts of probes, rounds of rumors and suspicions last longer, at least 1. */
    double slowdown() {
        return slowdown <= 1 ? 1 : Math.max(1, slowdown * Math.pow(0.5, (double) (now - slowdownAt) / HALF_LIFE));
    }

    /** Returns whether the node sends only what it needs to watch its successor and its predecessor. */
    boolean isExhausted() {
        return slowdown() >= 2;
    }

    /** Records how long the ack of a neighbour has taken. A round trip beyond the longest that probes allow for is a queue, however steady. */
    void acked(long nanos, long roundTripNanos) {
        long usual = Math.min(
                Math.max(0, roundTripNanos), config.options().maxProbeTimeout().toNanos() / SwimConfig.ROUND_TRIPS);
        // A probe outlasts a delay of two attempts with ease, and garbage collection causes such delays all the time.
        setSlowdown(Math.max(RECOVERY * slowdown(), (double) (nanos - usual) / config.attemptNanos(0) - 1));
    }

    /** Records that a member which this node has failed to reach is alive. A short queue drops packets instead of delaying them. */
    void falseSuspicion() {
        setSlowdown(2 * slowdown());
    }

    /** Very few nodes cannot fill a link, and have no other acks to recover with if a member pauses and then dies. */
    private void setSlowdown(double factor) {
        slowdown = Math.min(Math.min(maxSlowdown, others.getAsInt() + lostAt.size()), factor);
        slowdownAt = now;
    }

    /** Records the change of a known member, as the rest of the node sees it. */
    void changed(MemberRecord before, MemberRecord after) {
        ActorId id = after.id();
        if (after.state() == Member.State.LEFT) {
            forget(id);
        } else if (after.incarnation() > before.incarnation() && after.isPresent() && lostAt.containsKey(id)) {
            returned(id);
        } else if (after.state() != Member.State.ALIVE && before.isPresentInThisRun()) {
            lostAt.putIfAbsent(id, now);
            if (after.state() == Member.State.DOWN) {
                lastDownAt = now;
                deferred.remove(id);
                contacts.remove(id);
            }
        }
    }

    /** Defers a member whose link has not opened on a full network. Each further message would begin the handshake again. */
    void defer(ActorId member) {
        if (deferred.isEmpty() && !isSpreading()) {
            outageEndedAt = now;
            outageSize = 0;
            turn = random.nextDouble();
            last = null;
            awaitsAnswer = false;
            contacts.clear();
        }
        deferred.add(member);
        outageSize = Math.max(outageSize, deferred.size());
    }

    private void returned(ActorId member) {
        defer(member);
        long lost = Objects.requireNonNull(lostAt.remove(member));
        long expected = lostAt.values().stream()
                .filter(at -> Math.abs(at - lost) < SAME_OUTAGE)
                .count();
        outageSize = Math.max(outageSize, deferred.size() + (int) expected);
        lastDownAt = null;
    }

    /** Records that a member has a link to this node. */
    void heard(ActorId member) {
        if (!deferred.remove(member)) {
            return;
        }
        if (contacts.size() < MAX_CONTACTS) {
            contacts.add(member);
        }
        if (last != null && last.member().equals(member)) {
            lastDelay = Math.max(0, now - last.began() - last.expected());
            awaitsAnswer = false;
        }
    }

    void forget(ActorId member) {
        lostAt.remove(member);
        deferred.remove(member);
        contacts.remove(member);
    }

    Set<ActorId> deferred() {
        return Collections.unmodifiableSet(deferred);
    }

    boolean isDeferred(ActorId member) {
        return deferred.contains(member);
    }

    /** Returns the first returned members that this node has a link to. They carry the rumors until neighbours have reconnected. */
    Set<ActorId> contacts() {
        return isSpreading() ? Collections.unmodifiableSet(contacts) : Set.of();
    }

    /** Returns whether a probe may go to a member without a link. Deferred members are probed only while members go down and none returns. */
    boolean allowsHandshake(ActorId member) {
        return slowdown() <= 1 && (!isDeferred(member) || (lastDownAt != null && now - lastDownAt < SAME_OUTAGE));
    }

    void accusedBy(ActorId accuser) {
        accusers.put(accuser, now);
    }

    /**
     * Returns how many members beyond its neighbours this node may probe at a time. Nodes that hear each other's accusations share that work.
     * If each checked all members of a lost site itself, the handshakes would grow with the square of the cluster.
     */
    int distantProbes() {
        accusers.values().removeIf(at -> now - at > 2 * SAME_OUTAGE);
        return slowdown() > 1 ? 1 : Math.max(1, SHARED_PROBES / Math.max(1, accusers.size()));
    }

    /** Returns some of these members at random, so that nodes which share the work choose different ones. */
    List<MemberRecord> draw(List<MemberRecord> members, int count) {
        List<MemberRecord> left = new ArrayList<>(members);
        return Stream.generate(() -> left.remove(random.nextInt(left.size())))
                .limit(Math.min(count, members.size()))
                .toList();
    }

    /** Returns whether there is room for work that can wait, such as checks of addresses and links. */
    boolean hasRoom() {
        return !isExhausted() && !isSpreading();
    }

    /** Draws whether this node looks for other parts of the cluster in this period. */
    boolean allowsSearch() {
        return !isSpreading() && random.nextDouble() * slowdown() * (1 + others.getAsInt()) < SEARCHERS;
    }

    private boolean isSpreading() {
        return outageSize > 0 && now - outageEndedAt < spread() + SPREAD;
    }

    private long spread() {
        return Math.min(MAX_SPREAD, (outageSize - 1) * SPREAD);
    }

    /** Returns whether it is time to reconnect to the next deferred neighbour. */
    boolean allowsReconnect() {
        if (deferred.isEmpty() || awaitsAnswer) {
            return false;
        }
        return last == null
                ? now - outageEndedAt >= (long) ((1 + 2 * turn) * spread() / 3)
                : now - last.began()
                        >= (long) ((1.5 - turn) * Math.min(MAX_PAUSE, PAUSE_PER_DELAY * lastDelay * outageSize));
    }

    /** Records a handshake. Until it is answered, it counts as a slow one. */
    void reconnecting(ActorId member, long roundTripNanos) {
        long computing = config.options().probeSlack().toNanos() / 2;
        last = new Handshake(member, now, computing + SwimConfig.ROUND_TRIPS * Math.max(0, roundTripNanos));
        lastDelay = config.attemptNanos(0);
        awaitsAnswer = true;
    }

    /** Returns, once, the member that has not answered the last handshake in time. */
    Optional<ActorId> takeUnanswered() {
        if (!awaitsAnswer || last == null || now - last.began() < HANDSHAKE_TIMEOUT) {
            return Optional.empty();
        }
        awaitsAnswer = false;
        return Optional.of(last.member()).filter(this::isDeferred);
    }

    /** Records that no neighbour is deferred any more. The other members get no regular traffic anyway. */
    void reconnectedAll() {
        if (!isSpreading()) {
            deferred.clear();
        }
    }
}
