package dev.corrosion.protocol.sync;

import dev.corrosion.ActorId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node tells others about its majority, so that one that joins a minority does not take it for the whole cluster.
 *
 * @param current whether the node has caught up with a majority
 * @param absent members that do not answer, but count for its majority
 * @param heard members that are known to have run since those became absent, with the milliseconds since then. A node of a large
 *     cluster hears only its neighbours itself
 * @param votes number of members that count for its majority; 0 if the node does not tell it, as in a small cluster
 */
public record QuorumView(boolean current, List<ActorId> absent, Map<ActorId, Long> heard, long votes) {
    /** The usual view, which takes no bytes. */
    public static final QuorumView COMPLETE = new QuorumView(true, List.of());

    /** The view of a node that has none yet. */
    public static final QuorumView UNKNOWN = new QuorumView(false, List.of());

    public QuorumView(boolean current, List<ActorId> absent) {
        this(current, absent, Map.of(), 0);
    }

    /** Returns this view as it is some milliseconds later. */
    public QuorumView after(long millis) {
        Map<ActorId, Long> older = new TreeMap<>(heard);
        older.replaceAll((member, age) -> Math.max(age, age + millis));
        return new QuorumView(current, absent, older, votes);
    }
}
