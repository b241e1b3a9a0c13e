package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Counts the majority by dynamic voting. A member that stops answering keeps its vote until this node has
 * heard from a majority afterwards. So members that are replaced one by one do not add up, and a minority that notices a partition
 * gradually does not vote the others out. This node always has a vote. Not thread-safe.
 */
final class Quorum {
    private final Set<ActorId> alive = new HashSet<>();
    private final Set<ActorId> absent = new TreeSet<>();

    /** Members that were absent when the present round began, and those that have been heard since. */
    private final Set<ActorId> leaving = new HashSet<>();

    private final Set<ActorId> heard = new HashSet<>();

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

    /** Records a message of a member. Returns whether absent members have lost their votes. */
    boolean heard(ActorId member) {
        if (leaving.isEmpty()) {
            leaving.addAll(absent);
            heard.clear();
        }
        if (leaving.isEmpty() || !alive.contains(member) || !heard.add(member) || !isMajority(heard.size())) {
            return false;
        }
        dismiss(leaving::contains);
        return true;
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
