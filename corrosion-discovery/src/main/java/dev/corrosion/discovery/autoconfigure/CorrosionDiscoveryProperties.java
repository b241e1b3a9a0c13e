package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Internal;
import dev.corrosion.discovery.DiscoveryOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of discovery. {@link CorrosionRegistrationProperties} has the same prefix.
 *
 * @param enabled Whether to enable service discovery and registration with Corrosion.
 * @param order Order of this discovery client among all clients of the application. The first client that has instances
 *     of a service is used. Registries with the same order as this one are merged with it.
 * @param namespace Namespace in which services are registered and looked up. Services in other namespaces are not
 *     visible.
 * @param includeUnhealthy Whether lookups also return instances that should not be called, such as those with failing
 *     checks.
 * @param queryTags Tags that an instance must have to be returned by lookups, by service name. An instance must have
 *     all of them.
 * @param defaultQueryTags Tags that an instance must have to be returned by lookups, for services without an entry in
 *     query-tags.
 * @param zone Zone in which this application runs; registered with its instance and used by the load balancer. Default:
 *     spring.cloud.loadbalancer.zone.
 * @param reapAfter Time after which the catalogue rows of an absent node are deleted. Rows are kept for at least 6
 *     hours if this node may be partitioned.
 * @param loadbalancer Integration with Spring Cloud LoadBalancer.
 * @param agent Consul agent API, by which processes that are not nodes register services.
 * @param configServer Discovery of Spring Cloud Config Servers during startup.
 */
@ConfigurationProperties("corrosion.discovery")
@Internal
public record CorrosionDiscoveryProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("0") int order,
        @DefaultValue("default") String namespace,
        @DefaultValue("false") boolean includeUnhealthy,
        @DefaultValue Map<String, List<String>> queryTags,
        @DefaultValue List<String> defaultQueryTags,
        @Nullable String zone,
        @DefaultValue("5m") Duration reapAfter,
        @DefaultValue Loadbalancer loadbalancer,
        @DefaultValue Agent agent,
        @DefaultValue ConfigServer configServer) {

    /** Returns the options for lookups. */
    DiscoveryOptions options() {
        return DiscoveryOptions.of(namespace, includeUnhealthy, defaultQueryTags, queryTags);
    }

    /**
     * Integration with Spring Cloud LoadBalancer.
     *
     * @param writeThrough Whether the catalogue's instances may take the place of those in the load balancer's cache.
     *     If false, all calls use the cache, and changed services are evicted from it.
     * @param direct Whether the load balancer reads the catalogue on each call, instead of using its cache and other
     *     discovery clients.
     */
    public record Loadbalancer(
            @DefaultValue("true") boolean writeThrough,
            @DefaultValue("false") boolean direct) {}

    /**
     * Consul agent API, by which processes that are not nodes register services.
     *
     * @param enabled Whether to offer the Consul agent API, by which other processes register services. Requires the
     *     node's HTTP API.
     * @param datacenter Datacenter that the Consul agent API reports and accepts in requests.
     */
    public record Agent(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("dc1") String datacenter) {

        @ConstructorBinding
        public Agent {}

        /** Creates properties with Consul's default datacenter. */
        public Agent(boolean enabled) {
            this(enabled, "dc1");
        }
    }

    /**
     * Discovery of Spring Cloud Config Servers during startup.
     *
     * @param timeout Maximum time to wait for a peer at startup if this node's copy of the catalogue contains no Config
     *     Server.
     */
    public record ConfigServer(@DefaultValue("10s") Duration timeout) {}
}
