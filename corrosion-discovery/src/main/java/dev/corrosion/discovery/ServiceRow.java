package dev.corrosion.discovery;

import dev.corrosion.Row;
import dev.corrosion.spring.StandardJsonParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonParser;

/**
 * Parsed row of the table {@code services}.
 *
 * @param id its {@linkplain InstanceKey key} in the table
 * @param key {@linkplain ServiceName#normalize normalized name} of its service
 * @param instance the instance, with standing {@link Standing#UP}
 * @param nodeStarted value of the column {@code node_started}: start time of the node that wrote the row; not validated
 * @param source how it was registered
 * @param unhealthy whether it is DOWN only by its health indicators
 * @param callable whether host and port are valid, as in the view {@code service_instances}
 */
record ServiceRow(
        String id,
        String key,
        CorrosionServiceInstance instance,
        @Nullable Object nodeStarted,
        String source,
        boolean unhealthy,
        boolean callable) {

    static final String COLUMNS =
            "instance_id, service, service_group, node_id, node_started, host, port, secure, scheme,"
                    + " zone, version, weight, tags, metadata, source, status, status_detail";

    private static final Pattern HOST = Pattern.compile("[]\\[A-Za-z0-9._:%-]+");
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*");
    private static final int MAX_PORT = 65_535;

    /** Values of {@code source} for instances whose process is not the one of their node. */
    private static final Set<String> CLIENTS = Set.of(CatalogTables.CLIENT, CatalogTables.API);

    private static final JsonParser JSON = StandardJsonParser.INSTANCE;

    /**
     * Parses a row. Any node may write to the table, so invalid values are expected.
     *
     * @param warnings logs invalid values
     * @return the parsed row, or null if it does not describe an instance
     */
    static @Nullable ServiceRow parse(Row row, InvalidRowLogger warnings) {
        String id = text(row, "instance_id");
        String host = text(row, "host");
        boolean addressed =
                row.get("host") instanceof String && HOST.matcher(host).matches();
        long port = row.get("port") instanceof Long number ? number : -1;
        boolean callable = addressed && port > 0 && port <= MAX_PORT;
        if (!callable && port != 0) {
            warnings.logInvalidRow(id, "host '" + host + "' or port " + row.get("port") + " is invalid", row);
            return null;
        }
        List<String> tags = tags(id, row, warnings);
        String service = ServiceName.hostOrOriginal(text(row, "service"));
        try {
            CorrosionServiceInstance instance = new CorrosionServiceInstance(
                    InstanceKey.instanceId(id),
                    service,
                    text(row, "node_id"),
                    addressed ? host : "",
                    (int) port,
                    row.getBoolean("secure"),
                    scheme(id, row, warnings),
                    metadata(id, row, tags, warnings),
                    tags,
                    text(row, "status"),
                    Standing.UP);
            return new ServiceRow(
                    id,
                    ServiceName.normalize(service),
                    instance,
                    row.get("node_started"),
                    text(row, "source"),
                    ServiceStatus.DOWN.name().equals(instance.getStatus())
                            && row.columns().contains("status_detail")
                            && text(row, "status_detail").startsWith(CatalogTables.UNHEALTHY),
                    callable);
        } catch (IllegalArgumentException e) {
            warnings.logInvalidRow(id, String.valueOf(e.getMessage()), row);
            return null;
        }
    }

    /** Returns whether it was registered by another process that uses the node as its agent. */
    boolean ofClient() {
        return CLIENTS.contains(source);
    }

    private static String scheme(String id, Row row, InvalidRowLogger warnings) {
        String scheme = text(row, "scheme");
        if (scheme.isEmpty() || SCHEME.matcher(scheme).matches()) {
            return scheme;
        }
        warnings.logInvalidRow(id, "'" + scheme + "' is not a valid URI scheme", row);
        return "";
    }

    private static List<String> tags(String id, Row row, InvalidRowLogger warnings) {
        String json = text(row, "tags");
        List<String> tags = new ArrayList<>();
        if (!"[]".equals(json)) {
            try {
                JSON.parseList(json).forEach(tag -> tags.add(String.valueOf(tag)));
            } catch (JsonParseException e) {
                warnings.logInvalidRow(id, "tags are not a JSON array", row);
            }
        }
        return tags;
    }

    private static Map<String, String> metadata(String id, Row row, List<String> tags, InvalidRowLogger warnings) {
        Map<String, String> metadata = new TreeMap<>();
        String json = text(row, "metadata");
        if (!"{}".equals(json)) {
            try {
                JSON.parseMap(json).forEach((key, value) -> metadata.put(key, String.valueOf(value)));
            } catch (JsonParseException e) {
                warnings.logInvalidRow(id, "metadata is not a JSON object", row);
            }
        }
        putUnlessEmpty(metadata, "zone", text(row, "zone"));
        putUnlessEmpty(metadata, "group", text(row, "service_group"));
        putUnlessEmpty(metadata, "version", text(row, "version"));
        putUnlessEmpty(metadata, "tags", String.join(",", tags));
        metadata.put("secure", String.valueOf(row.getBoolean("secure")));
        // 1 is the default of the column, so a weight that is set only in the metadata takes precedence over it.
        if (row.get("weight") instanceof Long weight && weight > 1) {
            metadata.put("weight", String.valueOf(weight));
        } else {
            metadata.putIfAbsent("weight", "1");
        }
        return metadata;
    }

    private static void putUnlessEmpty(Map<String, String> metadata, String key, String value) {
        if (!value.isEmpty()) {
            metadata.put(key, value);
        }
    }

    private static String text(Row row, String column) {
        return String.valueOf(row.getString(column));
    }
}
