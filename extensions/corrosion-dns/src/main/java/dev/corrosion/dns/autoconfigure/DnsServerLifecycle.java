package dev.corrosion.dns.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.dns.catalog.CatalogFollower;
import dev.corrosion.dns.server.DnsServer;
import dev.corrosion.dns.server.ResponseCounts;
import dev.corrosion.spring.internal.ServerLifecycle;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the DNS server, and stops it in the same phase as the web server of the HTTP API: after the registrations of this
 * application have been removed.
 */
public final class DnsServerLifecycle extends ServerLifecycle implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(DnsServerLifecycle.class);

    private final Corrosion corrosion;
    private final CorrosionDiscovery discovery;
    private final DnsOptions options;
    private final ResponseCounts counts = new ResponseCounts();

    DnsServerLifecycle(Corrosion corrosion, CorrosionDiscovery discovery, DnsOptions options) {
        super("the DNS server");
        this.corrosion = corrosion;
        this.discovery = discovery;
        this.options = options;
    }

    /** Returns the numbers of responses since the application started. */
    ResponseCounts counts() {
        return counts;
    }

    @Override
    protected Running startServer() {
        CatalogFollower catalog = new CatalogFollower(corrosion, discovery, options.zone());
        DnsServer server;
        try {
            server = DnsServer.start(catalog::zone, catalog::refresh, catalog::isConclusive, options.server(), counts);
        } catch (RuntimeException e) {
            catalog.close();
            throw e;
        }
        InetSocketAddress address = server.address();
        log.info(
                "Services are found by DNS at {} port {}, UDP and TCP: <service>.service.{}",
                address.getAddress().getHostAddress(),
                address.getPort(),
                options.zone().domain());
        return new Running(address.getPort(), () -> {
            server.close();
            catalog.close();
        });
    }
}
