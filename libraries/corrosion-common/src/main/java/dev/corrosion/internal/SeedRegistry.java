package dev.corrosion.internal;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * Registry of running nodes, which takes the place of configured seed nodes. A node that has one contacts no other address, since
 * an unrelated node may have the address of a former member by now.
 */
public interface SeedRegistry extends AutoCloseable {

    /** Lists this node until {@link #close}. */
    void register(InetSocketAddress address);

    /** Returns the addresses of the other nodes. May block. */
    List<InetSocketAddress> addresses();

    /**
     * Returns whether it lists the holders of a named database. Such a node belongs to a cluster even while it is the only one, and
     * treats the addresses like those of configured seed nodes. {@link #addresses} then does not block.
     */
    default boolean listsHolders() {
        return false;
    }

    /** Returns whether the named database is still being filled, so that no row may expire. Does not block. */
    default boolean isFilling() {
        return false;
    }

    /** Returns warnings for the status of the node. Does not block. */
    default List<String> warnings() {
        return List.of();
    }

    @Override
    void close();
}
