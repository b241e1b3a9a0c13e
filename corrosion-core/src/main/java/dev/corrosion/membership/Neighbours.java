package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.Rings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the members to which this node sends. Each pair of nodes that communicates needs a TLS handshake, so random choices would
 * cost a large cluster a handshake for almost every message. There, a node keeps to its eight neighbours on the {@link Rings}. In a
 * small cluster, all members are neighbours.
 */
final class Neighbours {

    private final ActorId self;
    private final MemberTable members;
    private final RandomGenerator random;
    private Rings rings = new Rings(List.of());
    private Set<ActorId> own = Set.of();
    private long revision = -1;

    Neighbours(ActorId self, MemberTable members, RandomGenerator random) {
        this.self = self;
        this.members = members;
        this.random = random;
    }

    List<MemberRecord> all() {
        if (!members.isLarge()) {
            return members.present();
        }
        refresh();
        return own.stream().map(this::member).toList();
    }

    /** Returns whether a neighbour follows this node on a ring. In a small cluster, all count as following. */
    boolean follows(ActorId neighbour) {
        refresh();
        int index = rings.indexOf(self);
        return !members.isLarge()
                || IntStream.range(0, Rings.COUNT)
                        .anyMatch(ring -> rings.id(rings.next(index, ring, 1)).equals(neighbour));
    }

    /** Returns up to this many random neighbours. */
    List<MemberRecord> choose(int count, boolean aliveOnly) {
        return members.isLarge() ? choose(count, aliveOnly, id -> true) : members.choose(count, null, aliveOnly);
    }

    /** Returns up to this many neighbours that are neighbours of the target, too, and so can probe it without a handshake. */
    List<MemberRecord> helpers(int count, ActorId target, boolean aliveOnly) {
        if (!members.isLarge()) {
            return members.choose(count, target, aliveOnly);
        }
        refresh();
        return choose(count, aliveOnly, of(target)::contains);
    }

    /** Returns the first member after this node on ring 0 that is not to be skipped, or null. */
    @Nullable MemberRecord successor(Predicate<ActorId> skipped) {
        refresh();
        int index = rings.indexOf(self);
        for (int distance = 1; distance < rings.size(); distance++) {
            ActorId next = rings.id(rings.next(index, 0, distance));
            if (!skipped.test(next)) {
                return member(next);
            }
        }
        return null;
    }

    MemberRecord predecessor() {
        refresh();
        return member(rings.id(rings.next(rings.indexOf(self), 0, -1)));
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
        if (index >= 0) {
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
