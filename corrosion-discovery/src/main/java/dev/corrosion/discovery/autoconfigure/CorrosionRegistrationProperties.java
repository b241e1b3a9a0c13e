package dev.corrosion.discovery.autoconfigure;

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
 * @param register Whether to register this application as an instance of a service, so that others can call it.
 * @param deregister Whether to delete the registration when the application shuts down. If false, the registration
 *     stays, with the status DOWN.
 * @param failFast Whether the application fails to start if it cannot be registered. If false, registration is retried
 *     every second.
 * @param lifecycle When this application is registered.
 * @param namespace Namespace in which services are registered and looked up. Services in other namespaces are not
 *     visible.
 * @param serviceName Service name under which this application is registered, and by which others call it. Default:
 *     spring.application.name.
 * @param instanceId ID of this instance, as callers see it. Default: service name, short ID of the node and port,
 *     separated by colons.
 * @param hostname Host name at which callers reach this application. Default: an IP address, see preferred-networks.
 * @param ipAddress IP address at which callers reach this application, used if no hostname is set or prefer-ip-address
 *     is true. Default: an address of this machine, see preferred-networks.
 * @param preferIpAddress Whether to register an IP address even if hostname is set.
 * @param preferredNetworks Networks from which to choose the IP address to register, in CIDR notation, such as
 *     10.0.0.0/8 or fd00::/8. Put the preferred network first. The application registers its machine's address in the
 *     first network that matches. Default: the address found by spring.cloud.inetutils.* if configured, else
 *     server.address, else the address of the node.
 * @param port Port at which callers reach this application. Default: the port of the web server, else of the gRPC
 *     server.
 * @param scheme URI scheme with which callers reach this application. Default: https if the registered server uses TLS,
 *     else http.
 * @param tags Tags to register with this instance, such as canary. Callers can filter instances by tags.
 * @param metadata Key-value pairs to register with this instance. Callers read them with ServiceInstance.getMetadata().
 * @param zone Zone in which this application runs. The zone is registered with the instance, and the load balancer uses
 *     it to prefer nearby instances if you turn on zone preference. Default: spring.cloud.loadbalancer.zone.
 * @param group Name of the group of instances to which this one belongs. Default: the entry "group" of the metadata.
 * @param version Version of the application, which is registered with this instance. Default: the version in the build
 *     information, else spring.application.version.
 * @param weight Share of the calls that this instance gets, relative to the weights of the other instances. Default:
 *     the entry "weight" of the metadata, else 1.
 * @param initialStatus Status with which this instance is first registered. If you choose a status other than UP, the
 *     status stays regardless of the application's health, until you set another status.
 * @param deregisterDelay Maximum time for which a stopping application keeps serving requests after it has
 *     deregistered, so that callers can update their lists of instances. The wait ends early once all other nodes have
 *     confirmed the deregistration. If there are no other nodes, the application does not wait.
 * @param machineMetadata Key-value pairs that describe this machine. They are stored in this node's row of the table
 *     machines.
 * @param health How the registered status follows the health of the application.
 * @param management Registration of a management server with its own port.
 */
@ConfigurationProperties("corrosion.discovery")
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
     * @param enabled Whether the registered status of this instance follows the application's health. If false, the
     *     status is UP.
     * @param group Name of the actuator's health group that decides the registered status of this instance. Default:
     *     the overall health.
     * @param interval Interval at which the application's health is checked to update the registered status.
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
     * @param suffix Suffix for the service name under which a separate management port is registered. With the default,
     *     orders also registers as orders-management.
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
