package dev.corrosion.node.runtime;

import dev.corrosion.ActorId;
import dev.corrosion.broadcast.Routes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The members to which this node keeps links. Periodic work uses only these, so that an idle node needs no handshakes.
 *
 * @param members the neighbours of membership and the peers of broadcast, ordered by ID; all present members if the cluster is small
 * @param deferred members that have no link yet, after an outage or on a full network. Work that another member can do leaves them out
 * @param routes where broadcast sends; for the event loop only
 * @param coordinator the present member with the smallest ID, which may be this node. It does the rare work that needs contact with every
 *     member. Nodes may disagree about it without harm. Null in a small cluster, where each node has that contact
 */
public record Neighbourhood(
        Set<ActorId> members,
        Set<ActorId> deferred,
        Routes routes,
        @Nullable ActorId coordinator) {

    public boolean hasLinkTo(ActorId member) {
        return members.contains(member) && !deferred.contains(member);
    }
}
