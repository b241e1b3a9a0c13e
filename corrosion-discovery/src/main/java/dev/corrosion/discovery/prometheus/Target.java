package dev.corrosion.discovery.prometheus;

import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.ManagementMetadata;
import dev.corrosion.discovery.entries.CatalogEntities.Instance;
import dev.corrosion.internal.AddressText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.springframework.util.StringUtils;

/**
 * An instance as a target of Prometheus.
 *
 * @param port port with the metrics, or 0 if there is none
 */
record Target(Instance instance, long port) {

    private static final String META = "__meta_corrosion_";

    private static final Pattern NOT_IN_LABELS = Pattern.compile("[^a-zA-Z0-9_]");
    private static final Pattern PORT = Pattern.compile("[1-9][0-9]{0,4}");
    private static final int MAX_PORT = 65_535;

    static Target of(Instance instance) {
        String management = instance.metadata().getOrDefault(ManagementMetadata.PORT, "");
        long port = PORT.matcher(management).matches() ? Long.parseLong(management) : instance.port();
        return new Target(instance, port <= MAX_PORT ? port : 0);
    }

    String address() {
        return AddressText.bracketed(instance.metadata().getOrDefault(ManagementMetadata.ADDRESS, instance.host()))
                + ":" + port;
    }

    /** Returns false if the user has given the port as metadata, and so has asked for the application as a target. */
    boolean replacesItsApplication() {
        return instance.metadata().containsKey(ManagementMetadata.SERVER)
                && !instance.metadata().containsKey(ManagementMetadata.PORT);
    }

    boolean hasAddress() {
        return port > 0 && !instance.host().isEmpty();
    }

    /** Returns an element of the response: addresses, and the labels that they have in common. */
    Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("targets", List.of(address()));
        json.put("labels", labels());
        return json;
    }

    private Map<String, String> labels() {
        Map<String, String> labels = new TreeMap<>();
        // Names that differ in characters only that labels cannot have: the last one counts, as everywhere in
        // Prometheus.
        instance.metadata().forEach((key, value) -> labels.put(metadataLabel(key), value));
        labels.remove(metadataLabel(CatalogTables.CONSUL_FIELDS));
        labels.put(META + "service", instance.service());
        labels.put(META + "instance", instance.id());
        labels.put(META + "namespace", instance.namespace());
        labels.put(META + "address", instance.host());
        labels.put(META + "port", String.valueOf(instance.port()));
        labels.put(META + "tags", "," + String.join(",", instance.tags()) + ",");
        labels.put(META + "health", instance.status());
        labels.put(META + "node", instance.node().name());
        labels.put(META + "node_id", instance.node().id());
        labels.put(META + "region", instance.node().metadata().getOrDefault("region", ""));
        String path = path();
        if (!path.isEmpty()) {
            labels.put("__metrics_path__", path);
        }
        String scheme = instance.metadata().get(ManagementMetadata.SCHEME);
        if (scheme != null) {
            labels.put("__scheme__", scheme);
        } else if ("true".equals(instance.metadata().get("secure"))) {
            labels.put("__scheme__", "https");
        }
        return labels;
    }

    private static String metadataLabel(String key) {
        return META + "metadata_" + NOT_IN_LABELS.matcher(key).replaceAll("_");
    }

    private String path() {
        String path = instance.metadata().getOrDefault(ManagementMetadata.METRICS_PATH, "");
        String management = instance.metadata().getOrDefault(ManagementMetadata.PATH, "");
        if (path.isEmpty() && !management.isEmpty()) {
            path = StringUtils.trimTrailingCharacter(management, '/') + "/prometheus";
        }
        return path.isEmpty() || path.startsWith("/") ? path : "/" + path;
    }
}
