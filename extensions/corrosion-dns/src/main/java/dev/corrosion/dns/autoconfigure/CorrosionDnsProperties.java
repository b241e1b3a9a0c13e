package dev.corrosion.dns.autoconfigure;

import dev.corrosion.Internal;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of the DNS server. There is none unless the port is set.
 *
 * @param port UDP and TCP port on which services are found by DNS. 0 selects any free port, -1 disables the server.
 *     Default: disabled.
 * @param host Host name or IP address to which the port is bound.
 * @param domain Domain of all names. The default is that of Consul, so that existing names stay valid.
 * @param ttl Time for which clients may keep an answer. 0 if they should ask each time.
 * @param forward DNS servers that are asked for names outside of the domain, as ip, ip:port or [ipv6]:port. Default:
 *     such queries are refused.
 * @param forwardTimeout Time to wait for the answer of each of these servers before the next one is asked.
 * @param forwardClients Networks of the clients for which other DNS servers are asked.
 * @param limits Limits of answers and connections.
 */
@ConfigurationProperties("corrosion.dns")
@Internal
public record CorrosionDnsProperties(
        @Nullable Integer port,
        @DefaultValue("127.0.0.1") String host,
        @DefaultValue("consul") String domain,
        @DefaultValue("0s") Duration ttl,
        @DefaultValue List<String> forward,
        @DefaultValue("2s") Duration forwardTimeout,
        @DefaultValue({"127.0.0.0/8", "::1"}) List<String> forwardClients,
        @DefaultValue Limits limits) {

    /**
     * Limits of answers and connections.
     *
     * @param udpAnswers Maximum number of records in an answer by UDP to a client that does not accept more than 512
     *     bytes. They are chosen at random for each answer.
     * @param maxConnections Maximum number of TCP connections. Further ones are closed.
     * @param idleTimeout Time without queries after which a TCP connection is closed.
     */
    public record Limits(
            @DefaultValue("3") int udpAnswers,
            @DefaultValue("256") int maxConnections,
            @DefaultValue("10s") Duration idleTimeout) {}
}
