package dev.corrosion.sync;

import java.util.List;

/**
 * Which seed nodes have answered a node that might begin a cluster.
 *
 * @param missing names that do not resolve, and addresses at which no member answers
 * @param includesSelf whether this node is one of its seed nodes
 */
public record SeedAnswers(List<String> missing, boolean includesSelf) {

    /** Stands for the answers before the first lookup, and for those that no decision needs. */
    public static final SeedAnswers UNKNOWN = new SeedAnswers(List.of(), false);

    /** Returns whether this node is a seed node, and all the others have answered. */
    boolean permitBeginning() {
        return includesSelf && missing.isEmpty();
    }
}
