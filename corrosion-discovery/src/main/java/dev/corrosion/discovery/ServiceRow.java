package dev.corrosion.discovery;

import static dev.corrosion.discovery.catalog.Columns.text;

import dev.corrosion.Row;
import dev.corrosion.discovery.catalog.CatalogRow;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.catalog.InstanceKey;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.spring.StandardJsonParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonParser;

/** Converts rows of the table {@code services} to instances. */
final class ServiceRow {

    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*");
    private static final JsonParser JSON = StandardJsonParser.INSTANCE;

    private ServiceRow() {}

    /**
     * Parses a row. Any node may write to the table, so invalid values are expected.
     *
     * @param share what a traffic rule says about it
     * @param warnings logs invalid values
     * @return the instance, or null if the row does not describe one
     */
    static @Nullable CorrosionServiceInstance parse(
            Row row, Standing standing, Shares.@Nullable Share share, InvalidRowLogger warnings) {
        String id = text(row, "instance_id");
        String host = text(row, "host");
        long port = row.get("port") instanceof Long number ? number : -1;
        if (!CatalogRow.isCallable(row) && port != 0) {
            warnings.logInvalidRow(id, "host '" + host + "' or port " + row.get("port") + " is invalid", row);
            return null;
        }
        List<String> tags = tags(id, row, warnings);
        String service = ServiceName.hostOrOriginal(text(row, "service"));
        Map<String, String> metadata = metadata(id, row, tags, standing, warnings);
        if (share != null) {
            metadata.put(Shares.METADATA, share.sentence());
        }
        try {
            return new CorrosionServiceInstance(
                    InstanceKey.instanceId(id),
                    service,
                    text(row, "node_id"),
                    CatalogRow.hasValidHost(row) ? host : "",
                    (int) port,
                    row.getBoolean("secure"),
                    scheme(id, row, warnings),
                    metadata,
                    tags,
                    text(row, "status"),
                    standing,
                    share);
        } catch (IllegalArgumentException e) {
            warnings.logInvalidRow(id, String.valueOf(e.getMessage()), row);
            return null;
        }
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

    private static Map<String, String> metadata(
            String id, Row row, List<String> tags, Standing standing, InvalidRowLogger warnings) {
        Map<String, String> metadata = new TreeMap<>();
        String json = text(row, "metadata");
        if (!"{}".equals(json)) {
            try {
                metadata = StandardJsonParser.parseTexts(json);
            } catch (JsonParseException e) {
                warnings.logInvalidRow(id, "metadata is not a JSON object", row);
            }
        }
        metadata.remove(CatalogTables.CONSUL_FIELDS);
        Columns.putPlacement(metadata, row);
        Columns.putUnlessEmpty(metadata, "tags", String.join(",", tags));
        metadata.put("secure", String.valueOf(row.getBoolean("secure")));
        // 1 is the default of the column, so a weight that is set only in the metadata takes precedence over it.
        if (row.get("weight") instanceof Long weight && weight > 1) {
            metadata.put("weight", String.valueOf(weight));
        } else {
            metadata.putIfAbsent("weight", "1");
        }
        if (standing != Standing.UP) {
            metadata.put("standing", standing.name());
        }
        return metadata;
    }
}
