package dev.corrosion;

import java.util.Map;
import java.util.TreeMap;

/**
 * A counter or gauge of a node.
 *
 * @param name name of the meter
 * @param kind behaviour of the value
 * @param unit base unit, such as {@code bytes} or {@code seconds}; empty for counts
 * @param description one line
 * @param tags each has a few fixed values, or names a table
 * @param value current value; NaN if unknown
 */
public record NodeMetric(
        String name, Kind kind, String unit, String description, Map<String, String> tags, double value) {

    /** Behaviour of a value. */
    public enum Kind {
        /** Only grows while the node is open. */
        COUNTER,
        /** Rises and falls. */
        GAUGE
    }

    public NodeMetric {
        tags = Map.copyOf(tags);
    }

    /** Returns the unique id: the name, followed by the tags in braces if it has any. */
    public String id() {
        return id(name, tags);
    }

    /** Returns the id for a name and tags. */
    public static String id(String name, Map<String, String> tags) {
        return tags.isEmpty() ? name : name + new TreeMap<>(tags);
    }
}
