package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.DiscoveryOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of discovery. {@link CorrosionRegistrationProperties} has the same prefix.
 *
 * @param enabled Whether to enable service discovery and registration with Corrosion.
 * @param order Position of Corrosion among the DiscoveryClient beans of the application, for example beside Eureka's
 *     client. A lookup uses the first client that has instances of the service. If another registry has the same order
 *     as Corrosion, the instances of both are merged.
 * @param namespace Namespace in which services are registered and looked up. Services in other namespaces are not
 *     visible.
 * @param includeUnhealthy Whether lookups also return instances that should not be called, such as those with failing
 *     checks.
 * @param queryTags Tags by which lookups filter the instances of a service, as in query-tags.stock=canary. Lookups
 *     return only the instances that have all of the tags.
 * @param defaultQueryTags Tags by which lookups filter the instances of every service that has no entry in query-tags.
 * @param zone Zone in which this application runs. The zone is registered with the instance, and the load balancer uses
 *     it to prefer nearby instances if you turn on zone preference. Default: spring.cloud.loadbalancer.zone.
 * @param reapAfter Time after which the registrations of a node that has disappeared are deleted from the catalogue. If
 *     this node may itself be cut off from the cluster, it keeps them for at least 6 hours.
 * @param loadbalancer Integration with Spring Cloud LoadBalancer.
 * @param agent Consul agent API, by which processes that are not nodes register services.
 * @param configServer Discovery of Spring Cloud Config Servers during startup.
 */
@ConfigurationProperties("corrosion.discovery")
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
     * @param writeThrough Whether the load balancer may bypass Spring Cloud's cache. If true, each call normally takes
     *     its instances straight from the catalogue in memory. The cache remains in use for a
     *     ServiceInstanceListSupplier of your own, where Corrosion updates the cached instances, and for services that
     *     another discovery client may know. If false, all calls use the cache, and Corrosion only evicts a service
     *     from the cache when its instances change.
     * @param direct Whether the load balancer takes instances only from the catalogue, and ignores all other discovery
     *     clients. You do not need this to avoid Spring Cloud's cache, which the load balancer normally bypasses anyway
     *     (see write-through).
     */
    public record Loadbalancer(
            @DefaultValue("true") boolean writeThrough,
            @DefaultValue("false") boolean direct) {}

    /**
     * Consul agent API, by which processes that are not nodes register services.
     *
     * @param enabled Whether the node serves Consul's agent API, through which programs without Corrosion register
     *     their services. The node's HTTP API must be turned on.
     * @param datacenter Name of the datacenter that the node reports to Consul clients, and accepts in their requests.
     */
    public record Agent(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("dc1") String datacenter) {}

    /**
     * Discovery of Spring Cloud Config Servers during startup.
     *
     * @param timeout Maximum time that a starting application waits for another node, if it looks up its Spring Cloud
     *     Config Server by discovery and its own copy of the catalogue lists no such server.
     */
    public record ConfigServer(@DefaultValue("10s") Duration timeout) {}
}
