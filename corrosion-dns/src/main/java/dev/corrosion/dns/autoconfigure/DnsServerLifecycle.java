package dev.corrosion.dns.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.dns.catalog.CatalogFollower;
import dev.corrosion.dns.server.DnsServer;
import dev.corrosion.dns.server.ResponseCounts;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the DNS server, and stops it in the same phase as the web server of the HTTP API: after the registrations of this
 * application have been removed.
 */
public final class DnsServerLifecycle implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(DnsServerLifecycle.class);

    private static final int GRACEFUL_SHUTDOWN_PHASE = DEFAULT_PHASE - 1024;

    private final Corrosion corrosion;
    private final CorrosionDiscovery discovery;
    private final DnsOptions options;
    private final ResponseCounts counts = new ResponseCounts();
    private @Nullable CatalogFollower catalog;
    private @Nullable DnsServer server;

    DnsServerLifecycle(Corrosion corrosion, CorrosionDiscovery discovery, DnsOptions options) {
        this.corrosion = corrosion;
        this.discovery = discovery;
        this.options = options;
    }

    @Override
    public synchronized void start() {
        if (server != null) {
            return;
        }
        CatalogFollower followed = new CatalogFollower(corrosion, discovery, options.zone());
        try {
            server = DnsServer.start(followed::zone, followed::isAvailable, options.server(), counts);
        } catch (RuntimeException e) {
            followed.close();
            throw e;
        }
        catalog = followed;
        InetSocketAddress address = server.address();
        log.info(
                "Services are found by DNS at {} port {}, UDP and TCP: <service>.service.{}",
                address.getAddress().getHostAddress(),
                address.getPort(),
                options.zone().domain());
    }

    @Override
    public synchronized void stop() {
        if (server != null) {
            server.close();
        }
        if (catalog != null) {
            catalog.close();
        }
        server = null;
        catalog = null;
    }

    @Override
    public synchronized boolean isRunning() {
        return server != null;
    }

    /**
     * Returns the UDP and TCP port of the server.
     *
     * @throws IllegalStateException if the server is not running
     */
    public synchronized int port() {
        if (server == null) {
            throw new IllegalStateException("the DNS server is not running");
        }
        return server.address().getPort();
    }

    /** Returns the numbers of responses since the application started. */
    ResponseCounts counts() {
        return counts;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public int getPhase() {
        return GRACEFUL_SHUTDOWN_PHASE;
    }
}
