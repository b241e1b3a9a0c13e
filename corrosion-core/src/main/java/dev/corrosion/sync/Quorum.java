package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Counts the majority by dynamic voting. This node always has a vote. Not thread-safe.
 *
 * <p>If dead members kept their votes, a cluster whose nodes are replaced one by one would lose its majority. If they
 * lost their votes at once, each side of a partition would have a majority. So a member that stops answering keeps its
 * vote until this node has heard from a majority afterwards.
 */
final class Quorum {
    private final Set<ActorId> alive = new HashSet<>();
    private final Set<ActorId> absent = new TreeSet<>();

    /** Members that were absent when the present round began, and those that have been heard since, with the time. */
    private final Set<ActorId> leaving = new HashSet<>();

    private final Map<ActorId, Long> heard = new HashMap<>();
    private long roundStart;

    void changed(ActorId member, Member.State state) {
        boolean wasAlive = alive.remove(member);
        if (state == Member.State.ALIVE) {
            alive.add(member);
        } else {
            heard.remove(member);
        }
        if (state == Member.State.ALIVE || state == Member.State.LEFT) {
            absent.remove(member);
            leaving.remove(member);
        } else if (wasAlive) {
            absent.add(member);
        }
    }

    /**
     * Records that a member was running and reachable at some time, directly or through others.
     *
     * @param now a time at which all absent members were absent
     * @return whether absent members have lost their votes
     */
    boolean heard(ActorId member, long at, long now) {
        if (leaving.isEmpty()) {
            leaving.addAll(absent);
            heard.clear();
            roundStart = now;
        }
        if (leaving.isEmpty() || !alive.contains(member) || at - roundStart < 0) {
            return false;
        }
        boolean known = heard.containsKey(member);
        heard.merge(member, at, Math::max);
        if (known || !isMajority(heard.size())) {
            return false;
        }
        dismiss(leaving::contains);
        return true;
    }

    /** Returns the members that were heard in the present round, with the milliseconds since then, rounded up. */
    Map<ActorId, Long> ages(long now) {
        Map<ActorId, Long> ages = new HashMap<>(leaving.isEmpty() ? Map.of() : heard);
        ages.replaceAll((member, at) -> Duration.ofNanos(now - at).toMillis() + 1);
        return ages;
    }

    /** Gives votes to members that an earlier run or another node has counted. */
    void expect(Collection<ActorId> members) {
        members.stream().filter(member -> !alive.contains(member)).forEach(absent::add);
    }

    /** Takes the votes of some absent members. */
    void dismiss(Predicate<ActorId> members) {
        absent.removeIf(members);
        leaving.retainAll(absent);
    }

    /**
     * Takes the votes of absent members that a peer seems to have voted out, unless that leaves fewer votes than the peer counts. A
     * peer that has lost its neighbours gets no rumors, and so may still take those members for alive.
     */
    void follow(Predicate<ActorId> votedOut, long votesOfPeer) {
        if (votes() - absent.stream().filter(votedOut).count() >= votesOfPeer) {
            dismiss(votedOut);
        }
    }

    /** Returns whether other members are alive, and are a majority together with this node. */
    boolean hasMajority() {
        return !alive.isEmpty() && isMajority(alive.size());
    }

    private boolean isMajority(int others) {
        return 2 * (others + 1) > votes();
    }

    int votes() {
        return 1 + alive.size() + absent.size();
    }

    Set<ActorId> absent() {
        return Collections.unmodifiableSet(absent);
    }
}
