package dev.corrosion.discovery.consul;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.json.JsonWriter;

/** Fields of a service that only Consul's API has. They are kept as {@link LocalService#fields} and have no other effect. */
record ExtraFields(Map<String, Object> taggedAddresses, long warningWeight, boolean tagOverride) {

    private static final int MAX_ADDRESSES = 16;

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
        return new ExtraFields(addresses, warning, service.flag("EnableTagOverride"));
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
        return new ExtraFields(Map.of(), weight, false);
    }

    String write(long weight) {
        return equals(none(weight)) ? "" : JsonWriter.standard().writeToString(json(weight));
    }

    Map<String, Object> json(long weight) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("TaggedAddresses", taggedAddresses);
        json.put("Weights", new TreeMap<>(Map.of("Passing", weight, "Warning", warningWeight)));
        json.put("EnableTagOverride", tagOverride);
        return json;
    }
}
