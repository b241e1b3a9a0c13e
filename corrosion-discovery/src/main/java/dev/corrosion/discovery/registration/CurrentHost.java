package dev.corrosion.discovery.registration;

import dev.corrosion.Corrosion;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.NodeInternals;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Current host of this machine, which may get another address, or may have had none at the start. */
final class CurrentHost implements Supplier<String> {

    private static final Logger log = LoggerFactory.getLogger(CurrentHost.class);

    private final Supplier<String> search;
    private volatile String host;
    private final FailureLog failures = new FailureLog(log);

    CurrentHost(String initialHost, Supplier<String> search) {
        this.host = initialHost;
        this.search = search;
    }

    /** Returns a search that follows the address of the application's own node, if that is the given host. */
    static Supplier<String> followingNode(Corrosion corrosion, String host) {
        // An agent may run on another machine, or be replaced by one that does.
        return NodeInternals.of(corrosion).agent().isEmpty() && host.equals(nodeHost(corrosion))
                ? () -> nodeHost(corrosion)
                : () -> host;
    }

    @Override
    public String get() {
        return host;
    }

    /** Searches the host again. Keeps the last one while the machine has no suitable address. */
    synchronized void refresh() {
        try {
            String found = search.get();
            if (!found.equals(host)) {
                log.info("The host of this application has changed from {} to {}", host, found);
            }
            host = found;
            failures.succeeded();
        } catch (IllegalArgumentException e) {
            failures.failed(
                    "This application stays registered at {}, where callers may not reach it: {}",
                    host,
                    e.getMessage());
        }
    }

    private static String nodeHost(Corrosion corrosion) {
        InetSocketAddress node = corrosion.status().address();
        InetAddress address = node.getAddress();
        return address == null ? node.getHostString() : HostAddresses.toText(address);
    }
}
