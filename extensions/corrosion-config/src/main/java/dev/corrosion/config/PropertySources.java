package dev.corrosion.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.config.ConfigTable.Entry;
import dev.corrosion.internal.PropertiesText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * Creates property sources from rows. Rows for an application override rows for all applications, rows for a profile
 * override rows without a profile, and single values override documents.
 */
final class PropertySources {

    private static final String VALUE = "value";

    private static final String PROFILE_ORDER = "corrosion.config.profile-order";
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private static final Pattern POSITION = Pattern.compile("line \\d+, column \\d+");

    private PropertySources() {}

    /**
     * Returns the property sources; each overrides those before it.
     *
     * @throws Rejection if a document cannot be parsed
     */
    static List<MapPropertySource> of(ConfigSelection selection, List<Entry> entries, Activation activation) {
        List<MapPropertySource> sources = new ArrayList<>();
        for (String application : selection.applications()) {
            List<Entry> rows = entries.stream()
                    .filter(entry -> entry.application().equals(application))
                    .toList();
            for (String profile : profiles(selection, rows)) {
                List<Entry> group = rows.stream()
                        .filter(entry -> entry.profile().equals(profile) && !isOrder(entry))
                        .toList();
                add(selection.namespace(), group, activation, sources);
            }
        }
        return sources;
    }

    /** Returns the order for the rows of one application: no profile, the profiles with a fixed order, the other active ones. */
    private static Set<String> profiles(ConfigSelection selection, List<Entry> rows) {
        Set<String> profiles = new LinkedHashSet<>(List.of(""));
        rows.stream()
                .filter(PropertySources::isOrder)
                .flatMap(order -> Arrays.stream(order.value().split(",")))
                .map(String::strip)
                .forEach(profiles::add);
        profiles.addAll(selection.profiles());
        return profiles;
    }

    private static boolean isOrder(Entry entry) {
        return entry.profile().isEmpty() && entry.key().equals(PROFILE_ORDER);
    }

    /** Adds the documents in the order of their names, then the single values. */
    private static void add(
            String namespace, List<Entry> group, Activation activation, List<MapPropertySource> sources) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Entry entry : group) {
            if (entry.format().equalsIgnoreCase(VALUE)) {
                values.put(entry.key(), entry.value());
            } else {
                sources.addAll(document(namespace, entry, activation));
            }
        }
        if (!values.isEmpty()) {
            Entry first = group.get(0);
            String name = "corrosion:" + namespace + "/" + first.application()
                    + (first.profile().isEmpty() ? "" : "," + first.profile());
            sources.add(activation.usable(new MapPropertySource(name, values), false));
        }
    }

    private static List<MapPropertySource> document(String namespace, Entry entry, Activation activation) {
        String name = "corrosion:" + namespace + "/" + entry.describe();
        try {
            return loader(entry).load(name, new ByteArrayResource(bytes(entry), name)).stream()
                    .map(MapPropertySource.class::cast)
                    .filter(activation::applies)
                    .map(document -> activation.usable(document, true))
                    .toList();
        } catch (IOException | RuntimeException e) {
            String what = "Failed to parse document " + entry.describe() + " in table config as " + entry.format();
            throw new Rejection(List.of(entry.key()), what + ": " + fault(e));
        }
    }

    /** The messages of parsers quote the document, so only the position is taken from them. */
    private static String fault(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof CorrosionException
                ? message
                : POSITION.matcher(message)
                        .results()
                        .reduce((first, last) -> last)
                        .map(position -> "invalid syntax at " + position.group())
                        .orElse(failure.getClass().getSimpleName());
    }

    /** Encodes a document as its loader expects it: YAML in UTF-8, properties in ISO 8859-1 with escapes. */
    private static byte[] bytes(Entry entry) {
        String text = entry.value();
        String document = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        return (entry.format().equalsIgnoreCase("properties") ? PropertiesText.toAscii(document) : document)
                .getBytes(StandardCharsets.UTF_8);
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
}
