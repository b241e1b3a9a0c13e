package dev.corrosion.docs;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Property as the configuration metadata describes it.
 *
 * @param defaultValue Markdown; empty if there is none
 * @param description Markdown, with the values of an enumeration
 */
record ConfigurationProperty(String name, String defaultValue, String description) {

    static final String METADATA = "META-INF/spring-configuration-metadata.json";

    /** Begins the last sentence of a description where the default depends on something else. */
    private static final String DEFAULT = " Default: ";

    /** Reads all properties of this project from the class path. */
    static List<ConfigurationProperty> load() throws IOException {
        List<ConfigurationProperty> properties = new ArrayList<>();
        for (URL url :
                Collections.list(ConfigurationProperty.class.getClassLoader().getResources(METADATA))) {
            try (InputStream in = url.openStream()) {
                JsonNode metadata = JsonMapper.shared().readTree(in);
                Map<String, String> values = new HashMap<>();
                metadata.path("hints")
                        .forEach(hint -> values.put(hint.path("name").asString(), values(hint.path("values"))));
                for (JsonNode property : metadata.path("properties")) {
                    String name = property.path("name").asString();
                    if (name.matches("(.+\\.)?corrosion\\..+")) {
                        boolean isEnumeration = property.path("type").asString().startsWith("dev.corrosion.");
                        properties.add(of(property, isEnumeration ? values.getOrDefault(name, "") : ""));
                    }
                }
            }
        }
        return properties;
    }

    private static ConfigurationProperty of(JsonNode property, String values) {
        String name = property.path("name").asString();
        String description = property.path("description").asString("");
        String defaultValue = text(property.path("defaultValue"));
        int at = description.indexOf(DEFAULT);
        if (!defaultValue.isEmpty() || at < 0) {
            String shown = defaultValue.isEmpty() ? "" : "`" + defaultValue + "`";
            return new ConfigurationProperty(name, shown, description + values);
        }
        String last = description.substring(at + DEFAULT.length()).replaceFirst("\\.$", "");
        return new ConfigurationProperty(name, last, description.substring(0, at) + values);
    }

    private static String text(JsonNode value) {
        return value.isArray()
                ? StreamSupport.stream(value.spliterator(), false)
                        .map(JsonNode::asString)
                        .collect(Collectors.joining(","))
                : value.asString("");
    }

    private static String values(JsonNode values) {
        return StreamSupport.stream(values.spliterator(), false)
                .map(value -> " `" + value.path("value").asString() + "`: "
                        + value.path("description").asString())
                .collect(Collectors.joining());
    }

    /** Returns the one of two declarations of the same property that says more. */
    ConfigurationProperty clearer(ConfigurationProperty other) {
        return other.description().length() > description().length() ? other : this;
    }

    /** Returns the row of a Markdown table. */
    String row() {
        return "| `" + name + "` | " + defaultValue + (defaultValue.isEmpty() ? "| " : " | ")
                + description.replace("|", "\\|") + " |";
    }
}
