package dev.corrosion.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.config.ConfigTable.Entry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * Creates property sources from rows. Rows for an application override rows for all applications, rows for a profile
 * override rows without a profile, and single values override documents.
 */
final class PropertySources {

    private static final String VALUE = "value";

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private static final char LAST_ASCII = '~';

    private PropertySources() {}

    /**
     * Returns the property sources; each overrides those before it.
     *
     * @throws CorrosionException if a document cannot be parsed
     */
    static List<PropertySource<?>> of(ConfigSelection selection, List<Entry> entries) {
        Map<Integer, List<Entry>> places = new TreeMap<>();
        for (Entry entry : entries) {
            if (entry.value() != null) {
                places.computeIfAbsent(place(selection, entry), place -> new ArrayList<>())
                        .add(entry);
            }
        }
        List<PropertySource<?>> sources = new ArrayList<>();
        places.values().forEach(group -> add(selection.namespace(), group, sources));
        return sources;
    }

    private static int place(ConfigSelection selection, Entry entry) {
        int application = selection.applications().indexOf(entry.application());
        int profile = entry.profile().isEmpty() ? 0 : 1 + selection.profiles().indexOf(entry.profile());
        return application * (selection.profiles().size() + 1) + profile;
    }

    /** Adds the documents in the order of their names, then the single values. */
    private static void add(String namespace, List<Entry> group, List<PropertySource<?>> sources) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Entry entry : group) {
            if (entry.format().equalsIgnoreCase(VALUE)) {
                values.put(entry.key(), text(entry));
            } else {
                sources.addAll(document(namespace, entry));
            }
        }
        if (!values.isEmpty()) {
            Entry first = group.get(0);
            String name = "corrosion:" + namespace + "/" + first.application()
                    + (first.profile().isEmpty() ? "" : "," + first.profile());
            sources.add(new MapPropertySource(name, values));
        }
    }

    private static List<PropertySource<?>> document(String namespace, Entry entry) {
        String name = "corrosion:" + namespace + "/" + entry.describe();
        try {
            return loader(entry).load(name, new ByteArrayResource(bytes(entry), name));
        } catch (IOException | RuntimeException e) {
            throw new CorrosionException(
                    "Failed to parse document " + entry.describe() + " in table config as " + entry.format() + ": "
                            + e.getMessage(),
                    e);
        }
    }

    /** Encodes a document as its loader expects it: YAML in UTF-8, properties in ISO 8859-1 with escapes. */
    private static byte[] bytes(Entry entry) {
        String text = text(entry);
        String document = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        return (entry.format().equalsIgnoreCase("properties") ? escaped(document) : document)
                .getBytes(StandardCharsets.UTF_8);
    }

    private static String escaped(String properties) {
        StringBuilder ascii = new StringBuilder(properties.length());
        boolean afterBackslash = false;
        for (int i = 0; i < properties.length(); i++) {
            char character = properties.charAt(i);
            if (character <= LAST_ASCII) {
                ascii.append(character);
            } else {
                ascii.append(afterBackslash ? "" : "\\").append(String.format(Locale.ROOT, "u%04x", (int) character));
            }
            afterBackslash = character == '\\' && !afterBackslash;
        }
        return ascii.toString();
    }

    private static PropertySourceLoader loader(Entry entry) {
        return switch (entry.format().toLowerCase(Locale.ROOT)) {
            case "properties" -> new PropertiesPropertySourceLoader();
            // JSON is a subset of YAML.
            case "yaml", "yml", "json" -> new YamlPropertySourceLoader();
            default ->
                throw new CorrosionException(
                        "Unknown format '" + entry.format() + "'; must be value, properties, yaml or json");
        };
    }

    private static String text(Entry entry) {
        return ConfigTable.text(entry.value());
    }
}
