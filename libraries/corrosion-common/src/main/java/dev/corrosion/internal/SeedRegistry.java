package dev.corrosion.internal;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * Registry of running nodes, which takes the place of configured seed nodes. A node that has one contacts no other address, since
 * an unrelated node may have the address of a former member by now.
 */
public interface SeedRegistry extends AutoCloseable {

    /** Lists this node until {@link #close}. */
    void register(InetSocketAddress address);

    /**
     * Lets nodes with new tables start one after the other, so that the later one finds the earlier one. Blocks for a limited time. The
     * turn lasts until {@link #endTurn}.
     */
    default void awaitTurn() {}

    /** Ends the turn of this node, if it has one. */
    default void endTurn() {}

    /** Returns the addresses of the other nodes. May block. */
    List<InetSocketAddress> addresses();

    /** Like {@link #addresses}, but also answers while the node is being opened, when a damaged one looks for a member. May block. */
    default List<InetSocketAddress> lookUp() {
        return addresses();
    }

    /**
     * Returns whether it lists the holders of a named database. Such a node belongs to a cluster even while it is the only one, and
     * treats the addresses like those of configured seed nodes. {@link #addresses} then does not block.
     */
    default boolean listsHolders() {
        return false;
    }

    /** What is known about other holders of a named database. */
    enum OtherHolders {
        /** The global node is not current, or it lists another holder with data. */
        POSSIBLE,
        /** The global node is standalone, and lists none. */
        NONE_KNOWN,
        /** The global node is current in a cluster, and lists none. */
        NONE
    }

    /** Does not block. After a change of this or of {@link #preparing}, call {@link dev.corrosion.Operations#rejoin}. */
    default OtherHolders otherHolders() {
        return OtherHolders.POSSIBLE;
    }

    /** Returns why a named database must refuse clients even if it has the data of the other holders. Does not block. */
    default Optional<String> preparing() {
        return Optional.empty();
    }

    /** See {@link NodeFacts#mayStopLast}. Does not block. */
    default boolean mayStopLast() {
        return true;
    }

    /** Returns warnings for the status of the node. Does not block. */
    default List<String> warnings() {
        return List.of();
    }

    @Override
    void close();
}
