package dev.corrosion.discovery.eureka;

import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.eureka.Instance.DataCenter;
import dev.corrosion.discovery.eureka.Instance.Status;
import dev.corrosion.discovery.foreign.ForeignService;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Converts between an instance and the fields of its document, which both {@linkplain Format formats} read and write. */
final class InstanceFields {

    static final String METADATA = "metadata";
    static final String OVERRIDE = "overriddenStatus";

    private static final List<String> TEXTS = List.of(
            Instance.HOST,
            Instance.IP,
            Instance.VIP,
            Instance.SECURE_VIP,
            "homePageUrl",
            "statusPageUrl",
            "healthCheckUrl",
            "secureHealthCheckUrl",
            "appGroupName",
            "asgName",
            "sid");

    private static final int MAX_URL = 2048;
    private static final int MAX_PORT = 65_535;

    /** Eureka's defaults. */
    private static final int PORT = 7001;

    private static final int SECURE_PORT = 7002;

    private InstanceFields() {}

    /**
     * Reads an instance, and ignores the fields that the server sets.
     *
     * @param now value of a missing {@code lastDirtyTimestamp}
     * @throws IllegalArgumentException with the field that is missing or invalid
     */
    static Instance read(Map<?, ?> fields, long now) {
        Map<String, String> texts = new HashMap<>();
        for (String field : TEXTS) {
            String text = text(fields, field);
            if (!text.isEmpty()) {
                texts.put(field, text);
            }
        }
        String host = required(fields, Instance.HOST);
        required(fields, Instance.IP);
        DataCenter dataCenter = dataCenter(object(fields, "dataCenterInfo"));
        String id = text(fields, "instanceId");
        Status override = status(fields, fields.containsKey(OVERRIDE) ? OVERRIDE : "overriddenstatus", Status.UNKNOWN);
        Map<?, ?> lease = object(fields, "leaseInfo");
        Map<?, ?> port = port(fields, "port");
        Map<?, ?> securePort = port(fields, "securePort");
        return new Instance(
                new Instance.Name(
                        required(fields, "app"),
                        id.isBlank() ? dataCenter.metadata().getOrDefault("instance-id", host) : id),
                status(fields, "status", Status.UP),
                override == Status.UNKNOWN ? null : override,
                number("lastDirtyTimestamp", text(fields, "lastDirtyTimestamp"), now, Long.MAX_VALUE),
                new Instance.Endpoint(
                        (int) number("port", text(port, Format.TEXT), PORT, MAX_PORT),
                        !text(port, "@enabled").equalsIgnoreCase("false"),
                        (int) number("securePort", text(securePort, Format.TEXT), SECURE_PORT, MAX_PORT),
                        text(securePort, "@enabled").equalsIgnoreCase("true")),
                new Instance.Lease(
                        seconds(lease, "renewalIntervalInSecs", Instance.Lease.DEFAULT.renewal()),
                        seconds(lease, "durationInSecs", Instance.Lease.DEFAULT.duration())),
                Map.copyOf(texts),
                dataCenter,
                metadata(object(fields, METADATA)));
    }

    /** Returns the fields that a client has registered. */
    static Map<String, Object> of(Instance instance) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("instanceId", instance.name().id());
        fields.put("app", instance.name().app());
        TEXTS.stream().filter(instance.texts()::containsKey).forEach(name -> fields.put(name, instance.text(name)));
        fields.put("status", instance.status().name());
        if (instance.override() != null) {
            fields.put(OVERRIDE, instance.override().name());
        }
        Instance.Endpoint endpoint = instance.endpoint();
        fields.put("port", pair(Format.TEXT, endpoint.port(), "@enabled", String.valueOf(endpoint.enabled())));
        fields.put(
                "securePort", pair(Format.TEXT, endpoint.securePort(), "@enabled", String.valueOf(endpoint.secure())));
        // Java's clients instantiate this class, so it is never the one that was registered.
        boolean amazon = instance.dataCenter().name().equals(DataCenter.AMAZON);
        String type = "com.netflix.appinfo." + (amazon ? "AmazonInfo" : "InstanceInfo$DefaultDataCenterInfo");
        Map<String, Object> dataCenter =
                pair("@class", type, "name", instance.dataCenter().name());
        if (amazon) {
            dataCenter.put(METADATA, new TreeMap<>(instance.dataCenter().metadata()));
        }
        fields.put("dataCenterInfo", dataCenter);
        fields.put("leaseInfo", lease(instance));
        fields.put(METADATA, new TreeMap<>(instance.metadata()));
        fields.put("lastDirtyTimestamp", String.valueOf(instance.dirty()));
        return fields;
    }

    /** Returns all fields of an instance in an answer. Heartbeats are not replicated, so the last write stands for them. */
    static Map<String, Object> listed(Instance instance, long registered, long updated, String action) {
        Map<String, Object> lease = lease(instance);
        lease.put("registrationTimestamp", registered);
        lease.put("lastRenewalTimestamp", updated);
        lease.put("evictionTimestamp", 0);
        lease.put("serviceUpTimestamp", registered);
        Map<String, Object> fields = of(instance);
        fields.putIfAbsent(OVERRIDE, Status.UNKNOWN.name());
        fields.put("leaseInfo", lease);
        fields.put("countryId", 1);
        fields.put("isCoordinatingDiscoveryServer", "false");
        fields.put("lastUpdatedTimestamp", String.valueOf(updated));
        fields.put("actionType", action);
        return fields;
    }

    /** @throws IllegalArgumentException if an instance exceeds the limits of a registration */
    static Instance withinLimits(Instance instance) {
        limit("app", instance.name().app(), ForeignService.MAX_TEXT);
        limit("instanceId", instance.name().id(), ForeignService.MAX_TEXT);
        instance.texts()
                .forEach((name, text) -> limit(name, text, name.endsWith("Url") ? MAX_URL : ForeignService.MAX_TEXT));
        for (Map<String, String> metadata :
                List.of(instance.metadata(), instance.dataCenter().metadata())) {
            if (metadata.size() > ForeignService.MAX_METADATA) {
                throw new IllegalArgumentException("The metadata has " + metadata.size() + " entries; the maximum is "
                        + ForeignService.MAX_METADATA);
            }
            metadata.forEach((key, value) -> {
                limit("A metadata key", key, ForeignService.MAX_TEXT);
                limit("The metadata value of '" + key + "'", value, ForeignService.MAX_METADATA_VALUE);
            });
        }
        return instance;
    }

    private static void limit(String what, String text, int max) {
        if (text.length() > max) {
            throw new IllegalArgumentException(what + " has " + text.length() + " characters; the maximum is " + max);
        }
    }

    private static Map<String, Object> lease(Instance instance) {
        return pair(
                "renewalIntervalInSecs",
                instance.lease().renewal(),
                "durationInSecs",
                instance.lease().duration());
    }

    private static Map<String, Object> pair(String first, Object firstValue, String second, Object secondValue) {
        Map<String, Object> pair = new LinkedHashMap<>();
        pair.put(first, firstValue);
        pair.put(second, secondValue);
        return pair;
    }

    private static DataCenter dataCenter(Map<?, ?> fields) {
        String name = text(fields, "name");
        return switch (name) {
            case DataCenter.AMAZON -> new DataCenter(name, metadata(object(fields, METADATA)));
            case "MyOwn" -> DataCenter.OWN;
            case "Netflix" -> new DataCenter(name, Map.of());
            default -> throw new IllegalArgumentException("Field dataCenterInfo.name must be MyOwn, Amazon or Netflix");
        };
    }

    /** Java's clients mark an empty map with its class. */
    static Map<String, String> metadata(Map<?, ?> fields) {
        Map<String, String> metadata = new HashMap<>();
        fields.forEach((key, value) -> {
            if (value != null && !"@class".equals(key)) {
                metadata.put(Columns.stored(Objects.toString(key, "")), text(fields, String.valueOf(key)));
            }
        });
        return Map.copyOf(metadata);
    }

    private static Status status(Map<?, ?> fields, String field, Status fallback) {
        String text = text(fields, field);
        return text.isEmpty() ? fallback : Objects.requireNonNullElse(Status.find(text), Status.UNKNOWN);
    }

    /** A port may be a bare number. */
    private static Map<?, ?> port(Map<?, ?> fields, String field) {
        return fields.get(field) instanceof Map<?, ?> port ? port : Map.of(Format.TEXT, text(fields, field));
    }

    private static int seconds(Map<?, ?> lease, String field, int fallback) {
        String text = text(lease, field);
        int seconds = text.startsWith("-") ? 0 : (int) number(field, text, 0, Integer.MAX_VALUE);
        return seconds == 0 ? fallback : seconds;
    }

    static long number(String field, String text, long fallback, long max) {
        try {
            long number = text.isBlank() ? fallback : Long.parseLong(text.strip());
            if (number >= 0 && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // same error as for a number that is out of range
        }
        throw new IllegalArgumentException(field + " must be a whole number from 0 to " + max);
    }

    private static String required(Map<?, ?> fields, String field) {
        String text = text(fields, field);
        if (text.isBlank()) {
            throw new IllegalArgumentException("Field " + field + " is missing");
        }
        return text;
    }

    private static String text(Map<?, ?> fields, String field) {
        Object value = fields.get(field);
        if (value instanceof Map || value instanceof List) {
            throw new IllegalArgumentException("Field " + field + " must be a text");
        }
        return Columns.stored(Objects.toString(value, ""));
    }

    /** Returns a nested object; an empty one if it is missing, or is an empty element of XML. */
    static Map<?, ?> object(Map<?, ?> fields, String field) {
        Object value = fields.get(field);
        if (value == null || (value instanceof String text && text.isBlank())) {
            return Map.of();
        }
        if (value instanceof Map<?, ?> object) {
            return object;
        }
        throw new IllegalArgumentException("Field " + field + " must be an object");
    }
}
