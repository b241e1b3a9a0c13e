package dev.corrosion.discovery.consul;

import dev.corrosion.spring.StandardJsonParser;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonParser;

/**
 * JSON object whose fields are looked up without regard to case and underscores, as in Consul. Accessors throw an
 * {@link IllegalArgumentException} with the name of the field if its type is wrong.
 */
final class JsonObject {

    private static final JsonParser JSON = StandardJsonParser.INSTANCE;

    /** Values by original field name. */
    private final Map<String, Object> originalNames = new LinkedHashMap<>();

    /** Values by normalized field name. */
    private final Map<String, Object> values = new HashMap<>();

    private JsonObject(Map<?, ?> json) {
        json.forEach((name, value) -> {
            if (value != null) {
                originalNames.put(String.valueOf(name), value);
                values.put(key(String.valueOf(name)), value);
            }
        });
    }

    private static String key(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    private @Nullable Object value(String field) {
        return values.get(key(field));
    }

    /** @throws IllegalArgumentException if the text is not a JSON object */
    static JsonObject parse(String json) {
        try {
            return new JsonObject(JSON.parseMap(json));
        } catch (JsonParseException e) {
            throw new IllegalArgumentException("The body is not a JSON object: " + e.getMessage(), e);
        }
    }

    /** Refuses the first field that is not in the given set. Ignores fields with empty values, which clients send too. */
    void requireKnown(Set<String> known, String subject) {
        Set<String> keys = known.stream().map(JsonObject::key).collect(Collectors.toSet());
        originalNames.forEach((name, value) -> {
            if (!isEmpty(value) && !keys.contains(key(name))) {
                throw new IllegalArgumentException("Unknown field " + name + " in " + subject);
            }
        });
    }

    /** Returns the first of some fields whose value is not empty, or null if there is none. */
    @Nullable String firstSet(List<String> fields) {
        return fields.stream()
                .filter(field -> !isEmpty(values.getOrDefault(key(field), "")))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether all fields have empty values, as in an object that a client has not filled. */
    boolean isBlank() {
        return isEmpty(originalNames);
    }

    private static boolean isEmpty(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values().stream().allMatch(entry -> entry == null || isEmpty(entry));
        }
        if (value instanceof List<?> list) {
            return list.isEmpty();
        }
        return value.equals("") || value.equals(false) || (value instanceof Number number && number.doubleValue() == 0);
    }

    @Nullable String text(String field) {
        Object value = value(field);
        if (value == null || "".equals(value)) {
            return null;
        }
        if (value instanceof Map || value instanceof List) {
            throw invalidType(field, "a string");
        }
        return String.valueOf(value);
    }

    boolean flag(String field) {
        String text = text(field, "false");
        if (text.equals("true") || text.equals("false")) {
            return text.equals("true");
        }
        throw invalidType(field, "true or false");
    }

    String text(String field, String fallback) {
        String text = text(field);
        return text == null ? fallback : text;
    }

    int number(String field, int fallback) {
        String text = text(field);
        try {
            return text == null ? fallback : Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw invalidType(field, "a whole number");
        }
    }

    /** Returns a Go duration or a number of nanoseconds. Zero means that it is not set, as in Go. */
    @Nullable Duration optionalDuration(String field) {
        String text = text(field, "0");

        Duration duration = GoDuration.parse(field, value(field) instanceof Number ? text + "ns" : text);
        return duration.isZero() ? null : duration;
    }

    @Nullable JsonObject object(String field) {
        Object value = value(field);
        return value == null ? null : object(field, value, "an object");
    }

    private static JsonObject object(String field, @Nullable Object value, String expected) {
        if (value instanceof Map<?, ?> map) {
            return new JsonObject(map);
        }
        throw invalidType(field, expected);
    }

    /** Returns all fields, whose values must be objects. */
    Map<String, JsonObject> objectsByName() {
        Map<String, JsonObject> objects = new LinkedHashMap<>();
        originalNames.forEach((name, value) -> objects.put(name, object(name, value, "an object")));
        return objects;
    }

    List<JsonObject> objects(String field) {
        return list(field).stream()
                .map(value -> object(field, value, "a list of objects"))
                .toList();
    }

    List<String> texts(String field) {
        return list(field).stream().map(String::valueOf).toList();
    }

    Map<String, String> map(String field) {
        JsonObject object = object(field);
        Map<String, String> map = new LinkedHashMap<>();
        if (object != null) {
            // The values of headers are lists.
            object.originalNames.forEach((name, value) -> map.put(
                    name,
                    value instanceof List<?> list
                            ? String.join(
                                    ",", list.stream().map(String::valueOf).toList())
                            : String.valueOf(value)));
        }
        return map;
    }

    private List<?> list(String field) {
        Object value = value(field);
        if (value == null) {
            return List.of();
        }
        if (value instanceof List<?> list) {
            return list;
        }
        throw invalidType(field, "a list");
    }

    private static IllegalArgumentException invalidType(String field, String type) {
        return new IllegalArgumentException(String.format(Locale.ROOT, "Field %s must be %s", field, type));
    }
}
