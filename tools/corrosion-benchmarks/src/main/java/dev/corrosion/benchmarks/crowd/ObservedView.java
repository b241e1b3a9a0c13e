package dev.corrosion.benchmarks.crowd;

import dev.corrosion.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one node of the crowd knows of the others, whose names are their numbers.
 *
 * @param notAlive the states of the members that are not ALIVE
 */
record ObservedView(int alive, Map<Integer, Member.State> notAlive) {

    static final ObservedView EMPTY = new ObservedView(0, Map.of());

    static ObservedView of(List<Member> members) {
        Map<Integer, Member.State> notAlive = new HashMap<>();
        int alive = 0;
        for (Member member : members) {
            if (member.state() == Member.State.ALIVE) {
                alive++;
            } else {
                notAlive.put(Integer.valueOf(member.name()), member.state());
            }
        }
        return new ObservedView(alive, notAlive);
    }

    /** Returns how many of these members are not DOWN. */
    long countNotDown(Set<Integer> members) {
        return members.stream()
                .filter(member -> notAlive.get(member) != Member.State.DOWN)
                .count();
    }
}
