package dev.corrosion.dns.server;

import dev.corrosion.IpNetwork;
import dev.corrosion.dns.zone.Zone;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Starts servers on free ports of the loopback interface. */
public final class TestServers {

    /** Longer than any test. */
    static final Duration NEVER = Duration.ofHours(1);

    private static final Duration FORWARD_TIMEOUT = Duration.ofMillis(200);

    private TestServers() {}

    public static DnsServer start(Supplier<Zone> zones, InetSocketAddress... forward) {
        return start(zones, options(0, NEVER, "127.0.0.0/8", forward));
    }

    static DnsServer start(Supplier<Zone> zones, DnsServerOptions options) {
        return DnsServer.start(zones, () -> true, () -> true, options, new ResponseCounts());
    }

    /** Returns options that permit two connections. */
    static DnsServerOptions options(int port, Duration idleTimeout, String forwardFor, InetSocketAddress... forward) {
        return new DnsServerOptions(
                InetAddress.getLoopbackAddress(),
                port,
                3,
                2,
                idleTimeout,
                List.of(forward),
                FORWARD_TIMEOUT,
                List.of(IpNetwork.parse(forwardFor)));
    }
}
