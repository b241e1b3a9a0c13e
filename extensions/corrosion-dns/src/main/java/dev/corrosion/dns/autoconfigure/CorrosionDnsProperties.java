package dev.corrosion.dns.autoconfigure;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of the DNS server. There is none unless the port is set.
 *
 * @param port UDP and TCP port of the DNS server. 0 selects any free port, and -1 disables the server. Default:
 *     disabled.
 * @param host Host name or IP address to which the port is bound.
 * @param domain Domain below which services are found, as in stock.service.consul. The default is Consul's domain, so
 *     that existing names keep working after a migration.
 * @param ttl Time for which clients may cache an answer. With 0, they ask each time.
 * @param forward DNS servers to which the node forwards queries for names outside its domain, as ip, ip:port or
 *     [ipv6]:port. Default: such queries are refused.
 * @param forwardTimeout Time to wait for the answer to a forwarded query before the next server is asked.
 * @param forwardClients Networks of the clients whose queries may be forwarded to other DNS servers.
 * @param limits Limits of answers and connections.
 */
@ConfigurationProperties("corrosion.dns")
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
     * @param udpAnswers Maximum number of records in a UDP answer, if the client accepts no more than 512 bytes. The
     *     records are chosen at random for each answer.
     * @param maxConnections Maximum number of TCP connections. Further ones are closed.
     * @param idleTimeout Time without queries after which a TCP connection is closed.
     */
    public record Limits(
            @DefaultValue("3") int udpAnswers,
            @DefaultValue("256") int maxConnections,
            @DefaultValue("10s") Duration idleTimeout) {}
}
