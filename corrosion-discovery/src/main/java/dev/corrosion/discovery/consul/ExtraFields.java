package dev.corrosion.discovery.consul;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.boot.json.JsonWriter;

/** Fields of a service that only Consul's API has. They are kept as {@link LocalService#fields}, to be returned. */
record ExtraFields(
        Map<String, Object> taggedAddresses,
        long warningWeight,
        boolean tagOverride,
        List<Port> ports,
        String region,
        String zone) {

    record Port(String name, int port, boolean isDefault) {

        private Map<String, Object> json() {
            return new TreeMap<>(Map.of("Name", name, "Port", port, "Default", isDefault));
        }
    }

    private static final int MAX_ADDRESSES = 16;
    private static final int MAX_PORTS = 64;
    private static final int MAX_PORT = 65_535;

    /** Reads them from a service definition. */
    static ExtraFields parse(JsonObject service) {
        Map<String, Object> addresses = new TreeMap<>();
        JsonObject tagged = service.object("TaggedAddresses");
        if (tagged != null) {
            tagged.objectsByName()
                    .forEach((tag, address) -> addresses.put(
                            tag,
                            new TreeMap<>(Map.of(
                                    "Address", address.text("Address", ""), "Port", address.number("Port", 0)))));
        }
        if (addresses.size() > MAX_ADDRESSES) {
            throw new IllegalArgumentException("A service can have at most " + MAX_ADDRESSES + " TaggedAddresses");
        }
        JsonObject weights = service.object("Weights");
        int warning = weights == null ? 1 : weights.number("Warning", 0);
        if (warning < 0) {
            throw new IllegalArgumentException("Invalid weight " + warning + " for Warning; it must not be negative");
        }
        JsonObject locality = service.object("Locality");
        return new ExtraFields(
                addresses,
                warning,
                service.flag("EnableTagOverride"),
                ports(service),
                locality == null ? "" : locality.text("Region", ""),
                locality == null ? "" : locality.text("Zone", ""));
    }

    private static List<Port> ports(JsonObject service) {
        List<Port> ports = service.objects("Ports").stream()
                .map(port -> new Port(port.text("Name", ""), port.number("Port", 0), port.flag("Default")))
                .toList();
        if (ports.size() > MAX_PORTS) {
            throw new IllegalArgumentException("A service can have at most " + MAX_PORTS + " Ports");
        }
        Set<String> names = new HashSet<>();
        for (Port port : ports) {
            if (port.name.isBlank() || !names.add(port.name) || port.port < 1 || port.port > MAX_PORT) {
                throw new IllegalArgumentException(
                        "Each of Ports must have a Name of its own and a Port from 1 to " + MAX_PORT);
            }
        }
        if (!ports.isEmpty() && ports.stream().filter(Port::isDefault).count() != 1) {
            throw new IllegalArgumentException("Exactly one of Ports must be the Default");
        }
        return ports;
    }

    /** Returns the port of a service that callers use: the default one of its {@code Ports}, or else its {@code Port}. */
    static int port(JsonObject service) {
        int single = service.number("Port", 0);
        int port = ports(service).stream()
                .filter(Port::isDefault)
                .mapToInt(Port::port)
                .findFirst()
                .orElse(single);
        if (single != 0 && single != port) {
            throw new IllegalArgumentException(
                    "Port differs from the default one of Ports; give only one of the two fields");
        }
        return port;
    }

    /** Reverses {@link #write}. Any program may write to the tables, so an invalid text counts as none. */
    static ExtraFields read(String json, long weight) {
        try {
            return json.isEmpty() ? none(weight) : parse(JsonObject.parse(json));
        } catch (IllegalArgumentException e) {
            return none(weight);
        }
    }

    private static ExtraFields none(long weight) {
        return new ExtraFields(Map.of(), weight, false, List.of(), "", "");
    }

    String write(long weight) {
        return equals(none(weight)) ? "" : JsonWriter.standard().writeToString(json(weight));
    }

    Map<String, Object> json(long weight) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("TaggedAddresses", taggedAddresses);
        json.put("Weights", new TreeMap<>(Map.of("Passing", weight, "Warning", warningWeight)));
        json.put("EnableTagOverride", tagOverride);
        if (!ports.isEmpty()) {
            json.put("Ports", ports.stream().map(Port::json).toList());
        }
        if (!region.isEmpty() || !zone.isEmpty()) {
            json.put("Locality", new TreeMap<>(Map.of("Region", region, "Zone", zone)));
        }
        return json;
    }
}
