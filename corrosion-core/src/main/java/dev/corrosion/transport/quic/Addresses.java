package dev.corrosion.transport.quic;

import dev.corrosion.CorrosionException;
import dev.corrosion.InsecureClusterException;
import dev.corrosion.Secrets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Determines the address that this node advertises. Resolves host names, so it must not be called on an event loop. */
final class Addresses {

    private Addresses() {}

    /**
     * Rejects options with which other machines could reach a node that has no configured credentials.
     *
     * @throws InsecureClusterException if a development identity is used with an address beyond loopback
     */
    static void requireAllowed(QuicOptions options) {
        InetAddress bind = options.bind().getAddress();
        if (bind == null) {
            throw new CorrosionException(
                    "cannot resolve the host to listen at, " + options.bind().getHostString());
        }
        if (options.loopbackOnly() && !bind.isLoopbackAddress()) {
            throw new InsecureClusterException("refusing to listen on " + bind.getHostAddress()
                    + " without security, since other machines could connect: set corrosion.security.secret to the same"
                    + " value on all nodes (" + Secrets.howToMakeKey() + "), or bind a loopback address");
        }
    }

    /** Returns the address to advertise for a bound address. */
    static InetSocketAddress advertised(QuicOptions options, InetSocketAddress bound) {
        InetSocketAddress advertised = new InetSocketAddress(
                options.advertised().find(bound.getAddress()),
                options.advertised().port(bound.getPort()));
        if (options.loopbackOnly() && !advertised.getAddress().isLoopbackAddress()) {
            throw new InsecureClusterException(
                    "refusing to advertise " + advertised.getAddress().getHostAddress()
                            + " without security: set corrosion.security.secret to the same value on all nodes, or"
                            + " advertise a loopback address");
        }
        return advertised;
    }

    /** Returns the addresses at which this node listens, so that it does not connect to itself. */
    static Set<InetSocketAddress> own(
            InetSocketAddress bound, InetSocketAddress advertised, List<InetAddress> addresses) {
        Set<InetSocketAddress> own = new HashSet<>(Set.of(advertised));
        if (bound.getAddress().isAnyLocalAddress()) {
            addresses.forEach(address -> own.add(new InetSocketAddress(address, bound.getPort())));
        }
        own.add(bound);
        return own;
    }
}
