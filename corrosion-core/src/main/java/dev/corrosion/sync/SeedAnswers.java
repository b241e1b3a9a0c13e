package dev.corrosion.sync;

import java.util.List;

/**
 * Which seed nodes have answered a node that might begin a cluster.
 *
 * @param missing names that do not resolve, and addresses at which no member answers
 * @param includesSelf whether this node is one of its seed nodes
 * @param withData addresses of nodes with data that have greeted this node, but are no members
 * @param expectsInvitation whether one of them has greeted so recently that it may be waiting for the caches of DNS
 */
public record SeedAnswers(
        List<String> missing, boolean includesSelf, List<String> withData, boolean expectsInvitation) {

    /** Stands for the answers before the first lookup, and for those that no decision needs. */
    public static final SeedAnswers UNKNOWN = new SeedAnswers(List.of(), false, List.of(), false);

    /** Returns whether this node is a seed node, all the others have answered, and no node with data is absent. */
    boolean permitBeginning() {
        return includesSelf && missing.isEmpty() && withData.isEmpty();
    }
}
