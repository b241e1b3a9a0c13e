package dev.corrosion.discovery.consul.filter;

import com.google.re2j.Pattern;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A comparison in a filter expression. Entries are response objects, whose values are strings, integers, booleans,
 * lists and objects.
 *
 * @param path path of the field
 * @param value value to compare with, or null if the operator takes none
 * @param pattern pattern of the operator {@code matches}, else null
 * @param negated whether the result is negated
 */
record FilterComparison(
        List<String> path,
        Operator operator,
        @Nullable String value,
        @Nullable Pattern pattern,
        boolean negated) {

    enum Operator {
        EQUALS,
        CONTAINS,
        MATCHES,
        EMPTY
    }

    /** Objects with user-defined keys. A missing key in them is not an error. */
    private static final Set<String> USER_DEFINED_KEYS =
            Set.of("Meta", "NodeMeta", "ServiceMeta", "TaggedAddresses", "ServiceTaggedAddresses");

    /** Lists of objects, to whose fields a path may lead. */
    private static final Set<String> OBJECT_LISTS =
            Set.of("Checks", "Ports", "ServicePorts", "Upstreams", "Paths", "EnvoyExtensions");

    /**
     * Evaluates the comparison for an entry.
     *
     * @param omitted values of the fields that the entry may lack
     * @throws IllegalArgumentException if the field does not exist or its type does not support the operator
     */
    boolean test(Map<String, ?> entry, Map<String, ?> omitted) {
        return test(entry, omitted, 0);
    }

    /** @param depth number of the keys in the path that have led to {@code current} */
    private boolean test(Object current, @Nullable Object omitted, int depth) {
        if (depth == path.size()) {
            return compare(current) != negated;
        }
        if (current instanceof List<?> list && OBJECT_LISTS.contains(path.get(depth - 1))) {
            // As in Consul, the comparison has to hold for one of the objects.
            return list.stream().anyMatch(element -> test(element, omitted, depth));
        }
        String key = path.get(depth);
        Object fallback = omitted instanceof Map<?, ?> fields ? fields.get(key) : null;
        if (current instanceof Map<?, ?> map) {
            Object found = map.containsKey(key) ? map.get(key) : fallback;
            if (found != null) {
                return test(found, fallback, depth + 1);
            }
            if (depth > 0 && USER_DEFINED_KEYS.contains(path.get(depth - 1))) {
                return (operator == Operator.EMPTY) != negated;
            }
        }
        throw new IllegalArgumentException("Unknown field " + fieldName() + " in the filter; " + known(current));
    }

    private static String known(Object value) {
        return value instanceof Map<?, ?> map ? "known fields are " + map.keySet() : "its parent is not an object";
    }

    private boolean compare(Object found) {
        return switch (operator) {
            case EQUALS -> isEqual(found);
            case CONTAINS -> contains(found);
            case MATCHES -> pattern != null && pattern.matcher(text(found)).find();
            case EMPTY -> isEmpty(found);
        };
    }

    private boolean isEqual(Object found) {
        if (found instanceof Number number) {
            try {
                return number.longValue() == Long.parseLong(String.valueOf(value));
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(
                        "Invalid value '" + value + "' for " + fieldName()
                                + " in the filter; it must be a whole number",
                        e);
            }
        }
        if (found instanceof Boolean truth) {
            return truth == GoBoolean.parse(fieldName(), String.valueOf(value));
        }
        return text(found).equals(value);
    }

    private boolean contains(Object found) {
        if (found instanceof List<?> list) {
            if (list.stream().anyMatch(Map.class::isInstance)) {
                throw unsupportedType("a list of objects");
            }
            return list.contains(value);
        }
        return found instanceof Map<?, ?> map
                ? map.containsKey(value)
                : text(found).contains(String.valueOf(value));
    }

    private boolean isEmpty(Object found) {
        if (found instanceof List<?> list) {
            return list.isEmpty();
        }
        return found instanceof Map<?, ?> map ? map.isEmpty() : text(found).isEmpty();
    }

    private String text(Object found) {
        if (found instanceof String text) {
            return text;
        }
        throw unsupportedType(found instanceof List ? "a list" : found instanceof Map ? "an object" : "not a string");
    }

    private IllegalArgumentException unsupportedType(String type) {
        return new IllegalArgumentException(
                "The filter's operator does not support " + fieldName() + ", which is " + type);
    }

    private String fieldName() {
        return String.join(".", path);
    }
}
