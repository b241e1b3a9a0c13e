package dev.corrosion.node.runtime;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.transport.Peer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Members of the cluster, as other components of the node see them. Thread-safe. */
public interface MemberView {

    /** Notified of membership changes, on the event loop. */
    interface Listener {
        /**
         * A member appeared or changed, or this node has found its own region.
         *
         * @param before null if the member is new
         */
        void memberChanged(@Nullable MemberRecord before, MemberRecord after);

        /**
         * All changes of one event have been reported. Until then {@link MemberView#members} is ahead of the listener, so a
         * decision that depends on several members must wait for this call.
         */
        default void changesReported() {}

        /** A member has sent a message of membership. */
        default void heard(Peer member) {}

        /** A member has answered with its view, and the changes that follow from it have been reported. */
        default void viewReceived() {}
    }

    /** Returns all members except this node, including those that are down or have left. */
    List<MemberRecord> members();

    /** Returns the same members for the application. */
    List<Member> view();

    /** Returns the region of this node, or an empty string if it is unknown. */
    String region();

    SeedView seeds();

    /** Tells the members that this node can no longer write, or can again; see {@link MemberRecord#canWrite}. */
    void announceWritable(boolean canWrite);

    /** Registers a listener. Listeners are called in the order of their registration, which must end before the node starts. */
    void addListener(Listener listener);

    /** Returns the factor by which periodic work slows down while this node is short of processor time or bandwidth. On the event loop. */
    double healthMultiplier();

    Neighbourhood neighbourhood();

    /** Registers a listener that is called on the event loop when the present members change, before any {@link Listener}. */
    void addNeighbourListener(Consumer<Neighbourhood> listener);

    /** Returns the present members to which this node keeps links, ordered by ID. */
    default List<MemberRecord> neighbours() {
        Set<ActorId> ids = neighbourhood().members();
        return members().stream()
                .filter(member -> member.isPresent() && ids.contains(member.id()))
                .toList();
    }

    /** Returns the neighbours in the region of this node. On the event loop. */
    default List<MemberRecord> nearby() {
        return neighbours().stream()
                .filter(member -> !neighbourhood().routes().isFar(member.id()))
                .toList();
    }

    default Optional<MemberRecord> find(ActorId id) {
        return members().stream().filter(member -> member.id().equals(id)).findFirst();
    }
}
