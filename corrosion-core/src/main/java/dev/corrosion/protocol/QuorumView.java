package dev.corrosion.protocol;

import dev.corrosion.ActorId;
import java.util.List;

/**
 * What a node tells others about its majority, so that one that joins a minority does not take it for the whole cluster.
 *
 * @param current whether the node has caught up with a majority
 * @param absent members that do not answer, but count for its majority
 */
public record QuorumView(boolean current, List<ActorId> absent) {
    /** The usual view, which takes no bytes. */
    public static final QuorumView COMPLETE = new QuorumView(true, List.of());

    /** The view of a node that does not tell it. */
    public static final QuorumView UNKNOWN = new QuorumView(false, List.of());
}
