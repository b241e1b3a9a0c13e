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

    @Override
    void close();
}
