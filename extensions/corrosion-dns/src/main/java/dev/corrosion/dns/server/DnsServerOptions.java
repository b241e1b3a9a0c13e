package dev.corrosion.dns.server;

import dev.corrosion.IpNetwork;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * Options of a DNS server.
 *
 * @param address address to bind
 * @param port port for UDP and TCP, or 0 for any that is free for both
 * @param udpAnswers maximum number of answers to clients that can receive only 512 bytes by UDP
 * @param maxConnections maximum number of TCP connections
 * @param idleTimeout time without a query after which a TCP connection is closed
 * @param forward servers that are asked for other names
 * @param forwardTimeout time to wait for the response of each of them
 * @param forwardFor networks of the clients for which they are asked
 */
public record DnsServerOptions(
        InetAddress address,
        int port,
        int udpAnswers,
        int maxConnections,
        Duration idleTimeout,
        List<InetSocketAddress> forward,
        Duration forwardTimeout,
        List<IpNetwork> forwardFor) {

    public DnsServerOptions {
        forward = List.copyOf(forward);
        forwardFor = List.copyOf(forwardFor);
    }

    /** Returns whether other names are looked up for a client. */
    boolean forwardsFor(InetAddress client) {
        return !forward.isEmpty() && forwardFor.stream().anyMatch(network -> network.contains(client));
    }
}
