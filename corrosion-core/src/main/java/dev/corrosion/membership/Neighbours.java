package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.Rings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the members to which this node sends. Each pair of nodes that communicates needs a TLS handshake, so random choices would
 * cost a large cluster a handshake for almost every message. There, a node keeps to its eight neighbours on the {@link Rings}. In a
 * small cluster, all members are neighbours.
 *
 * <p>Members that the {@link RepairBudget} defers are left out. The next ones on ring 0 stand in for them, as they did during the outage.
 */
final class Neighbours {

    /** One on each side on each ring, and a second on each side on ring 0. */
    static final int ON_RINGS = 2 * Rings.COUNT + 2;

    private final ActorId self;
    private final MemberTable members;
    private final RepairBudget budget;
    private final RandomGenerator random;
    private Rings rings = new Rings(List.of());
    private Set<ActorId> own = Set.of();
    private Set<ActorId> greeted = Set.of();
    private long revision = -1;
    private long greetedRevision;

    Neighbours(ActorId self, MemberTable members, RepairBudget budget, RandomGenerator random) {
        this.budget = budget;
        this.self = self;
        this.members = members;
        this.random = random;
    }

    /** Returns the neighbours in use. */
    List<MemberRecord> all() {
        return inUse().stream().map(this::member).toList();
    }

    /** Returns the neighbours that this node has when no member is deferred. */
    List<MemberRecord> onRings() {
        refresh();
        return own.stream().map(this::member).toList();
    }

    boolean contains(ActorId member) {
        return inUse().contains(member);
    }

    /** Returns whether a member has a link to this node, or the budget allows one. */
    boolean mayProbe(ActorId member) {
        return contains(member) || budget.allowsHandshake(member);
    }

    private Set<ActorId> inUse() {
        refresh();
        if (budget.deferred().isEmpty() && budget.contacts().isEmpty()) {
            return own;
        }
        Set<ActorId> used = new LinkedHashSet<>(own);
        used.addAll(budget.contacts());
        used.removeIf(budget::isDeferred);
        nextInUse(1).ifPresent(used::add);
        nextInUse(-1).ifPresent(used::add);
        return used;
    }

    private Optional<ActorId> nextInUse(int direction) {
        int index = rings.indexOf(self);
        for (int distance = 1; distance < rings.size(); distance++) {
            ActorId id = rings.id(rings.next(index, 0, direction * distance));
            if (!budget.isDeferred(id)) {
                return Optional.of(id);
            }
        }
        return Optional.empty();
    }

    /** Returns the deferred neighbour to reconnect to: the successor, or else a random one. Null if there is none. */
    @Nullable MemberRecord nextDeferred() {
        MemberRecord successor = successor(id -> false);
        if (successor != null && budget.isDeferred(successor.id())) {
            return successor;
        }
        List<ActorId> waiting = own.stream().filter(budget::isDeferred).toList();
        return waiting.isEmpty() ? null : member(waiting.get(random.nextInt(waiting.size())));
    }

    /** Returns the members that have become neighbours since the last call. */
    List<MemberRecord> added() {
        if (greetedRevision == members.revision()) {
            return List.of();
        }
        List<MemberRecord> added = onRings().stream()
                .filter(member -> !greeted.contains(member.id()) && !budget.isDeferred(member.id()))
                .toList();
        greeted = own;
        greetedRevision = revision;
        return added;
    }

    /** Returns whether a neighbour follows this node on a ring. */
    boolean follows(ActorId neighbour) {
        refresh();
        int index = rings.indexOf(self);
        return nextInUse(1).equals(Optional.of(neighbour))
                || IntStream.range(1, Rings.COUNT)
                        .anyMatch(ring -> rings.id(rings.next(index, ring, 1)).equals(neighbour));
    }

    /** Returns up to this many random neighbours. */
    List<MemberRecord> choose(int count, boolean aliveOnly) {
        return choose(count, aliveOnly, id -> true);
    }

    /** Returns up to this many live neighbours that are neighbours of the target, too, and so can probe it without a handshake. */
    List<MemberRecord> sharedWith(ActorId target, int count) {
        refresh();
        return choose(count, true, of(target)::contains);
    }

    /** Returns up to this many live neighbours other than the target. */
    List<MemberRecord> except(ActorId target, int count) {
        return choose(count, true, id -> !id.equals(target));
    }

    @Nullable MemberRecord successor(Predicate<ActorId> skipped) {
        return after(self, skipped);
    }

    /** Returns the first member between a present one and this node on ring 0 that is not to be skipped, or null. */
    @Nullable MemberRecord after(ActorId member, Predicate<ActorId> skipped) {
        refresh();
        int index = rings.indexOf(member);
        for (int distance = 1; distance < rings.size(); distance++) {
            ActorId id = rings.id(rings.next(index, 0, distance));
            if (id.equals(self)) {
                break;
            }
            if (!skipped.test(id)) {
                return member(id);
            }
        }
        return null;
    }

    /** Returns the first neighbour in use that follows this node on ring 0 and is ALIVE, or null. */
    @Nullable MemberRecord nextAlive() {
        return all().stream()
                .filter(member -> member.state() == Member.State.ALIVE)
                .min(Comparator.comparing(MemberRecord::id, Rings.after(self)))
                .orElse(null);
    }

    @Nullable MemberRecord predecessor() {
        refresh();
        return nextInUse(-1).map(this::member).orElse(null);
    }

    private List<MemberRecord> choose(int count, boolean aliveOnly, Predicate<ActorId> eligible) {
        List<MemberRecord> chosen = new ArrayList<>(all());
        chosen.removeIf(member -> !eligible.test(member.id()) || (aliveOnly && member.state() != Member.State.ALIVE));
        while (chosen.size() > count) {
            chosen.remove(random.nextInt(chosen.size()));
        }
        return chosen;
    }

    private Set<ActorId> of(ActorId member) {
        Set<ActorId> found = new LinkedHashSet<>();
        int index = rings.indexOf(member);
        if (rings.size() <= MembershipOptions.SMALL) {
            IntStream.range(0, rings.size())
                    .filter(other -> other != index)
                    .mapToObj(rings::id)
                    .forEach(found::add);
        } else if (index >= 0) {
            Arrays.stream(rings.adjacent(index)).mapToObj(rings::id).forEach(found::add);
            // These two give a member and its successor common neighbours, which help with indirect probes.
            found.add(rings.id(rings.next(index, 0, 2)));
            found.add(rings.id(rings.next(index, 0, -2)));
        }
        return found;
    }

    private MemberRecord member(ActorId id) {
        return Objects.requireNonNull(members.get(id));
    }

    private void refresh() {
        if (revision != members.revision()) {
            revision = members.revision();
            List<ActorId> ids = new ArrayList<>(members.presentIds());
            ids.add(-Collections.binarySearch(ids, self) - 1, self);
            rings = new Rings(ids);
            own = of(self);
        }
    }
}
