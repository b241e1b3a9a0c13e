package dev.corrosion.node.runtime;

import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Resolves host names. May block. */
@FunctionalInterface
public interface NameLookup {

    List<InetSocketAddress> resolve(String host, int port) throws UnknownHostException;
}
