package dev.corrosion.discovery.catalog;

import dev.corrosion.Row;
import dev.corrosion.client.catalog.CatalogViews;
import dev.corrosion.client.traffic.TrafficRule;
import dev.corrosion.spring.StandardJsonParser;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.json.JsonParseException;

/** Selects and reads the columns of the catalogue. Any program may write to the tables, so invalid values are ignored. */
public final class Columns {

    /** An element of the column {@code checks} of an instance, from {@code checks c}. JSON cannot hold a BLOB. */
    public static final String CHECK = "json_array(CAST(c.check_id AS TEXT), CAST(c.kind AS TEXT), iif("
            + CatalogTables.CRITICAL
            + ", 'critical', lower(c.status)), CAST(c.output AS TEXT), CAST(c.definition AS TEXT))";

    /** SQL condition for the row of {@code checks c} by which a traffic rule acts. */
    public static final String IS_RULE = "c.check_id = '" + TrafficRule.CHECK + "'";

    /** The columns that {@link Shares} reads, as aggregates of the {@code checks c} of an instance. */
    public static final String RULE = ("count(CASE WHEN " + CatalogTables.CRITICAL + " THEN 1 END) AS critical, sum("
                    + CatalogViews.SHARE + ") # AS share, max(c.output) # AS rule, max(c.definition) # AS rule_group")
            .replace("#", "FILTER (WHERE " + IS_RULE + ")");

    private Columns() {}

    /** Returns a value of any type as text, and NULL as an empty one. */
    public static String text(Row row, String column) {
        Object value = row.get(column);
        if (value instanceof byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
        return value == null ? "" : value.toString();
    }

    /** Returns the metadata of an instance, with the columns that clients read from it. */
    public static Map<String, String> metadata(Row row) {
        Map<String, String> metadata = map(text(row, "metadata"));
        putPlacement(metadata, row);
        metadata.put("secure", String.valueOf(number(row, "secure") != 0));
        return metadata;
    }

    /** Adds the zone, group and version of an instance to its metadata. */
    public static void putPlacement(Map<String, String> metadata, Row row) {
        putUnlessEmpty(metadata, "zone", text(row, "zone"));
        putUnlessEmpty(metadata, "group", text(row, "service_group"));
        putUnlessEmpty(metadata, "version", text(row, "version"));
    }

    /** Values of columns take precedence over metadata, as in the discovery clients. */
    public static void putUnlessEmpty(Map<String, String> metadata, String key, String value) {
        if (!value.isEmpty()) {
            metadata.put(key, value);
        }
    }

    /** Returns the tags in a JSON array. */
    public static List<String> tags(String json) {
        try {
            return StandardJsonParser.INSTANCE.parseList(json).stream()
                    .map(String::valueOf)
                    .toList();
        } catch (JsonParseException e) {
            return List.of();
        }
    }

    /** Returns the members of a JSON object as texts. */
    public static Map<String, String> map(String json) {
        try {
            return json.isEmpty() ? new TreeMap<>() : StandardJsonParser.parseTexts(json);
        } catch (JsonParseException e) {
            return new TreeMap<>();
        }
    }

    public static long number(Row row, String column) {
        return row.get(column) instanceof Long number ? number : 0;
    }

    /** Replaces halves of surrogate pairs. The database cannot keep them, so their row would differ after each write. */
    public static String stored(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }
}
