package dev.corrosion.node.runtime;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Resolves host names. May block. */
@FunctionalInterface
public interface NameLookup {

    List<InetSocketAddress> resolve(String host, int port) throws UnknownHostException;

    /** Resolves a name that the platform keeps. Such a name does not exist while it lists no node, and must not be found elsewhere then. */
    default List<InetSocketAddress> resolveService(String host, int port) throws UnknownHostException {
        return resolve(host, port);
    }

    /** Resolves the name that the platform keeps for one pod of such a service. */
    default List<InetSocketAddress> resolvePod(String pod, String service, int port) throws UnknownHostException {
        return resolve(pod + "." + service, port);
    }

    /** Returns whether an address belongs to this machine. Does not block. */
    default boolean isLocal(InetAddress address) {
        return address.isLoopbackAddress();
    }
}
