package dev.corrosion.spring.autoconfigure.settings;

import dev.corrosion.spring.StandardJsonParser;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.io.UrlResource;

/** Names of the configuration properties of Corrosion, read from the metadata in its jars. */
final class KnownProperties {

    static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("corrosion");

    private static final String METADATA = "META-INF/spring-configuration-metadata.json";

    /** Maximum edit distance of a suggestion, per ten letters. */
    private static final int MAX_EDITS_PER_TEN_LETTERS = 2;

    /** Property names, each with whether it has child names, as maps and lists do. */
    private final Map<ConfigurationPropertyName, Boolean> names;

    private KnownProperties(Map<ConfigurationPropertyName, Boolean> names) {
        this.names = names;
    }

    static KnownProperties read(ClassLoader loader) throws IOException {
        Map<ConfigurationPropertyName, Boolean> names = new HashMap<>();
        for (URL file : Collections.list(loader.getResources(METADATA))) {
            String text = new UrlResource(file).getContentAsString(StandardCharsets.UTF_8);
            if (text.contains("\"" + ROOT + ".") && properties(text) instanceof List<?> properties) {
                properties.forEach(property -> add(names, property));
            }
        }
        return new KnownProperties(names);
    }

    private static Object properties(String metadata) {
        return StandardJsonParser.INSTANCE.parseMap(metadata).getOrDefault("properties", List.of());
    }

    private static void add(Map<ConfigurationPropertyName, Boolean> names, Object property) {
        if (property instanceof Map<?, ?> described && described.get("name") instanceof String text) {
            ConfigurationPropertyName name = ConfigurationPropertyName.ofIfValid(text);
            if (name != null && ROOT.isAncestorOf(name)) {
                names.put(name, String.valueOf(described.get("type")).startsWith("java.util."));
            }
        }
    }

    /**
     * Returns whether the property, or the map or list that contains it, exists. Returns true if no metadata was found.
     */
    boolean contains(ConfigurationPropertyName name) {
        return names.isEmpty()
                || names.containsKey(name)
                || names.entrySet().stream()
                        .anyMatch(known -> known.getValue() && known.getKey().isAncestorOf(name));
    }

    boolean hasAnyBelow(ConfigurationPropertyName prefix) {
        return names.keySet().stream().anyMatch(prefix::isAncestorOf);
    }

    /** Returns the most similar property name, if any is similar enough. */
    Optional<ConfigurationPropertyName> nearest(ConfigurationPropertyName name) {
        String written = letters(name);
        return names.keySet().stream()
                .min(Comparator.<ConfigurationPropertyName>comparingInt(known -> distance(written, letters(known)))
                        .thenComparing(Comparator.naturalOrder()))
                .filter(found -> distance(written, letters(found)) * 10 <= MAX_EDITS_PER_TEN_LETTERS * own(written));
    }

    /** Finds a property by its environment variable, in which dots and hyphens cannot be distinguished. */
    Optional<ConfigurationPropertyName> spelledLike(ConfigurationPropertyName variable) {
        String written = letters(variable);
        return names.keySet().stream()
                .filter(known -> letters(known).equals(written))
                .findFirst();
    }

    private static int own(String letters) {
        return letters.length() - ROOT.toString().length();
    }

    private static String letters(ConfigurationPropertyName name) {
        return name.toString().replaceAll("[^A-Za-z0-9]", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the Levenshtein distance of two texts. */
    private static int distance(String from, String to) {
        int[] row = new int[to.length() + 1];
        for (int column = 0; column <= to.length(); column++) {
            row[column] = column;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[to.length()];
    }
}
