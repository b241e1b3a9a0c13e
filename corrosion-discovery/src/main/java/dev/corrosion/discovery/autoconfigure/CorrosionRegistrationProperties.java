package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Internal;
import dev.corrosion.discovery.ServiceStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of the registration of this application. {@link CorrosionDiscoveryProperties} has the same prefix.
 *
 * @param register Whether to register this application.
 * @param deregister Whether to delete the registration at shutdown. If false, it is kept with status DOWN.
 * @param failFast Whether the application fails to start if it cannot be registered. If false, registration is retried
 *     every second.
 * @param lifecycle When this application is registered.
 * @param namespace Namespace in which services are registered and looked up. Services in other namespaces are not
 *     visible.
 * @param serviceName Name of the service to register. Default: spring.application.name.
 * @param instanceId ID of this instance, as callers see it. Default: service name, short ID of the node and port,
 *     separated by colons.
 * @param hostname Host name at which callers reach this application. Default: an IP address, see preferred-networks.
 * @param ipAddress IP address at which callers reach this application, used if no hostname is set or prefer-ip-address
 *     is true. Default: an address of this machine, see preferred-networks.
 * @param preferIpAddress Whether to register an IP address even if hostname is set.
 * @param preferredNetworks Networks in CIDR notation, such as 10.0.0.0/8 or fd00::/8, best first. This machine's
 *     address in the first matching network is registered. Default: the address found by spring.cloud.inetutils.* if
 *     configured, else server.address, else the address of the node.
 * @param port Port to register. Default: the port of the web server, else of the gRPC server.
 * @param scheme URI scheme to register. Default: https if the registered server uses TLS, else http.
 * @param tags Tags to register.
 * @param metadata Metadata to register.
 * @param zone Zone in which this application runs; registered with its instance and used by the load balancer. Default:
 *     spring.cloud.loadbalancer.zone.
 * @param group Name of the group of instances to which this one belongs. Default: the entry "group" of the metadata.
 * @param version Version of the application. Default: the version in the build information, else
 *     spring.application.version.
 * @param weight Share of calls for this instance, relative to other instances.
 *     Default: the entry "weight" of the metadata, else 1.
 * @param initialStatus Status with which this instance is registered. If it is not UP, the application's health is
 *     ignored until another status is set.
 * @param deregisterDelay Maximum time for which the application keeps serving after its deregistration at shutdown, so
 *     that callers can update their instance lists. Ends early when all other nodes have acknowledged the
 *     deregistration, and is skipped if there are none.
 * @param machineMetadata Metadata of the machine, added to its row in the table machines.
 * @param health How the registered status follows the health of the application.
 * @param management Registration of a management server with its own port.
 */
@ConfigurationProperties("corrosion.discovery")
@Internal
public record CorrosionRegistrationProperties(
        @DefaultValue("true") boolean register,
        @DefaultValue("true") boolean deregister,
        @DefaultValue("true") boolean failFast,
        @DefaultValue Lifecycle lifecycle,
        @DefaultValue("default") String namespace,
        @Nullable String serviceName,
        @Nullable String instanceId,
        @Nullable String hostname,
        @Nullable String ipAddress,
        @DefaultValue("false") boolean preferIpAddress,
        @DefaultValue List<String> preferredNetworks,
        @Nullable Integer port,
        @Nullable String scheme,
        @DefaultValue List<String> tags,
        @DefaultValue Map<String, String> metadata,
        @Nullable String zone,
        @Nullable String group,
        @Nullable String version,
        @Nullable Integer weight,
        @DefaultValue("UP") ServiceStatus initialStatus,
        @DefaultValue("500ms") Duration deregisterDelay,
        @DefaultValue Map<String, String> machineMetadata,
        @DefaultValue Health health,
        @DefaultValue Management management) {

    /**
     * When this application is registered.
     *
     * @param enabled Whether to register the application when it is ready and to deregister it when it stops. If false,
     *     the application must call start and stop of CorrosionAutoServiceRegistration itself.
     */
    public record Lifecycle(@DefaultValue("true") boolean enabled) {}

    /**
     * How the registered status follows the health of the application.
     *
     * @param enabled Whether the registered status follows the health of the application. If false, it is UP.
     * @param group Name of the health group that determines the status. Default: the overall health.
     * @param interval Time between two health checks.
     * @param timeout Maximum duration of a health check, after which the instance counts as DOWN.
     */
    public record Health(
            @DefaultValue("true") boolean enabled,
            @Nullable String group,
            @DefaultValue("10s") Duration interval,
            @DefaultValue("5s") Duration timeout) {}

    /**
     * Registration of a management server with its own port. Disabled by
     * spring.cloud.service-registry.auto-registration.register-management=false.
     *
     * @param suffix Suffix of the service name of the management server, appended with a hyphen.
     * @param port Port to register for the management server. Default: the port on which it listens.
     * @param tags Tags to register for the management server.
     * @param metadata Metadata to register for the management server. Default: the metadata of the application.
     */
    public record Management(
            @DefaultValue("management") String suffix,
            @Nullable Integer port,
            @DefaultValue("management") List<String> tags,
            @Nullable Map<String, String> metadata) {}
}
