package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.SwimCodec;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.Rumor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Spreads rumors. An urgent rumor, such as a suspicion, goes once to each neighbour that has not sent it. Others, such
 * as a join, go only to the successor on each ring. A lost packet needs no repetition, since other neighbours send the same.
 *
 * <p>The first rumor after a quiet time leaves at once, and later ones wait for the next round. That bounds the packets of a node,
 * however many members start or fail together.
 */
final class RumorFlood {

    /** Gossip intervals between two rounds, unless a rumor is urgent. */
    private static final int SLOW_INTERVALS = 10;

    /** Rounds that may follow each other quickly after a quiet time, although nothing is urgent. */
    private static final int BURST = 4;

    /** Rumors in a round, which fill about seven packets for each neighbour. */
    private static final int MAX_IN_ROUND = 128;

    /** Confirmations of a suspicion differ only in their accusers, and all must arrive. */
    private record Key(ActorId member, @Nullable ActorId accuser) {
        Key(Rumor rumor) {
            this(rumor.member().id(), rumor.accuser());
        }
    }

    private record Entry(Rumor rumor, int bytes, boolean urgent, Set<ActorId> informed) {}

    private final long interval;
    private final Neighbours neighbours;
    private final LocalHealth health;
    private final Map<Key, Entry> waiting = new LinkedHashMap<>();
    private boolean urgent;
    private @Nullable Long lastRound;

    /** The pauses that earlier rounds have skipped, in nanoseconds. */
    private long debt;

    RumorFlood(Duration gossipInterval, Neighbours neighbours, LocalHealth health) {
        this.neighbours = neighbours;
        this.health = health;
        this.interval = gossipInterval.toNanos();
    }

    /** Queues a rumor. One that exceeds the bound is left to the comparison of views. */
    void add(Rumor rumor, boolean isUrgent) {
        if (waiting.size() < MembershipUpdates.MAX_MEMBERS) {
            waiting.put(new Key(rumor), new Entry(rumor, SwimCodec.size(rumor), isUrgent, new HashSet<>()));
            urgent |= isUrgent;
            if (rumor.member().state() == Member.State.ALIVE) {
                knownBy(rumor.member().id(), rumor);
            }
        }
    }

    void knownBy(ActorId member, Rumor rumor) {
        Entry entry = waiting.get(new Key(rumor));
        if (entry != null && entry.rumor().equals(rumor)) {
            entry.informed().add(member);
        }
    }

    boolean contains(Rumor rumor) {
        return waiting.containsKey(new Key(rumor));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Returns the nanoseconds until the next round may begin. */
    long delay(long now) {
        if (lastRound == null) {
            return 0;
        }
        long shortest = health.stretch(interval);
        long pause = Math.max(shortest, urgent ? 0 : debt - (BURST - 1) * slowPause());
        return Math.max(0, lastRound + pause - now);
    }

    long slowPause() {
        return health.stretch(SLOW_INTERVALS * interval);
    }

    /**
     * Sends a round.
     *
     * @param isCurrent whether a record is still the latest of its member
     * @param room bytes for rumors in a packet
     */
    void send(Predicate<MemberRecord> isCurrent, int room, BiConsumer<MemberRecord, List<Rumor>> packets, long now) {

        debt = Math.min(
                BURST * slowPause(), slowPause() + (lastRound == null ? 0 : Math.max(0, debt - (now - lastRound))));
        lastRound = now;
        waiting.values().removeIf(entry -> !isCurrent.test(entry.rumor().member()));
        List<Entry> round = waiting.values().stream()
                .sorted(Comparator.comparing(entry -> !entry.urgent()))
                .limit(MAX_IN_ROUND)
                .toList();
        round.forEach(entry -> waiting.remove(new Key(entry.rumor())));
        urgent = !waiting.isEmpty();
        for (MemberRecord neighbour : neighbours.all()) {
            boolean follows = neighbours.follows(neighbour.id());
            List<Rumor> packet = new ArrayList<>();
            int bytes = 0;
            for (Entry entry : round) {
                if (!(follows || entry.urgent()) || entry.informed().contains(neighbour.id())) {
                    continue;
                }
                if (bytes + entry.bytes() > room) {
                    packets.accept(neighbour, packet);
                    packet = new ArrayList<>();
                    bytes = 0;
                }
                packet.add(entry.rumor());
                bytes += entry.bytes();
            }
            if (!packet.isEmpty()) {
                packets.accept(neighbour, packet);
            }
        }
    }
}
