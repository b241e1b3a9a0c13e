package dev.corrosion.discovery.consul;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;

/**
 * Fields that filters may name although answers omit them, with the values that they have in Consul if they are not set. Most are
 * those of the service mesh and of peering, which no instance here uses.
 */
final class OmittedFields {

    private static final Map<String, ?> LOCALITY = Map.of("Region", "", "Zone", "");
    private static final Map<String, ?> CONNECT = Map.of("Native", false);

    private static final Map<String, ?> PROXY = Map.ofEntries(
            entry("DestinationServiceID", ""),
            entry("DestinationServiceName", ""),
            entry("LocalServiceAddress", ""),
            entry("LocalServicePort", 0),
            entry("LocalServiceSocketPath", ""),
            entry("Mode", ""),
            entry("MutualTLSMode", ""),
            entry("TransparentProxy", Map.of("OutboundListenerPort", 0, "DialedDirectly", false)),
            entry("MeshGateway", Map.of("Mode", "")),
            entry("Expose", Map.of("Checks", false, "Paths", List.of())),
            entry(
                    "AccessLogs",
                    Map.of(
                            "Enabled",
                            false,
                            "DisableListenerLogs",
                            false,
                            "Type",
                            "",
                            "Path",
                            "",
                            "JSONFormat",
                            "",
                            "TextFormat",
                            "")),
            entry("Upstreams", List.of()),
            entry("EnvoyExtensions", List.of()));

    static final Map<String, ?> NODE = Map.of("PeerName", "", "Partition", "default", "Locality", LOCALITY);

    static final Map<String, ?> CHECK = Map.of("PeerName", "", "Partition", "default", "ExposedPort", 0);

    static final Map<String, ?> SERVICE = Map.of(
            "PeerName",
            "",
            "Partition",
            "default",
            "Locality",
            LOCALITY,
            "Ports",
            List.of(),
            "SocketPath",
            "",
            "Connect",
            CONNECT,
            "Proxy",
            PROXY);

    static final Map<String, ?> CATALOG_SERVICE = Map.of(
            "PeerName",
            "",
            "Partition",
            "default",
            "ServiceLocality",
            LOCALITY,
            "ServicePorts",
            List.of(),
            "ServiceSocketPath",
            "",
            "ServiceConnect",
            CONNECT,
            "ServiceProxy",
            PROXY);

    static final Map<String, ?> HEALTH_SERVICE = Map.of("Node", NODE, "Service", SERVICE, "Checks", CHECK);

    private OmittedFields() {}
}
