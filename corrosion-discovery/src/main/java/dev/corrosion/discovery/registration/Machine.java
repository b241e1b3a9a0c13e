package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import java.util.List;
import java.util.Map;

/**
 * Contents of this node's row in the table {@code machines}, except for what the node itself provides.
 *
 * @param host host under which services on this machine are reached
 * @param addresses all addresses of the machine except loopback
 * @param region configured region, or an empty string
 * @param zone configured zone, or an empty string
 * @param version version of Corrosion, or an empty string
 * @param metadata additional information for operators and queries
 */
@Internal
public record Machine(
        String host, List<String> addresses, String region, String zone, String version, Map<String, String> metadata) {

    public Machine {
        addresses = List.copyOf(addresses);
        metadata = Map.copyOf(metadata);
    }

    /** Creates an instance with the current addresses of this machine. */
    public static Machine here(String host, String region, String zone, String version, Map<String, String> metadata) {
        return new Machine(host, currentAddresses(), region, zone, version, metadata);
    }

    static List<String> currentAddresses() {
        return HostAddresses.machineAddresses().stream()
                .filter(address -> !address.isLoopbackAddress())
                .map(HostAddresses::toText)
                .toList();
    }
}
