package dev.corrosion.client.protocol;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** JSON forms of collections and optional values. Missing ones are empty. */
final class CollectionTypes {

    private CollectionTypes() {}

    private static <E> void writeAll(
            JsonGenerator json, Collection<? extends @Nullable E> values, JsonType<E> element, RowColumns columns) {
        json.writeStartArray();
        for (E value : values) {
            if (value == null) {
                json.writeNull();
            } else {
                element.write(json, value, columns);
            }
        }
        json.writeEndArray();
    }

    private static <E> List<@Nullable E> readAll(JsonParser json, JsonType<E> element, RowColumns columns) {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw new IllegalArgumentException("expected an array, not " + json.currentToken());
        }
        List<@Nullable E> values = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            values.add(json.currentToken() == JsonToken.VALUE_NULL ? null : element.read(json, columns));
        }
        return values;
    }

    /** Array. Elements may be null. */
    record ListType<E>(JsonType<E> element) implements JsonType<List<@Nullable E>> {

        @Override
        public void write(JsonGenerator json, List<@Nullable E> value, RowColumns columns) {
            writeAll(json, value, element, columns);
        }

        @Override
        public List<@Nullable E> read(JsonParser json, RowColumns columns) {
            return Collections.unmodifiableList(readAll(json, element, columns));
        }

        @Override
        public List<@Nullable E> missing() {
            return List.of();
        }
    }

    /** Array of different elements. */
    record SetType<E>(JsonType<E> element) implements JsonType<Set<@Nullable E>> {

        @Override
        public void write(JsonGenerator json, Set<@Nullable E> value, RowColumns columns) {
            writeAll(json, value, element, columns);
        }

        @Override
        public Set<@Nullable E> read(JsonParser json, RowColumns columns) {
            return Collections.unmodifiableSet(new LinkedHashSet<>(readAll(json, element, columns)));
        }

        @Override
        public Set<@Nullable E> missing() {
            return Set.of();
        }
    }

    /** Object. Values may be null. */
    record MapType<K, V>(TextType<K> key, JsonType<V> element) implements JsonType<Map<K, @Nullable V>> {

        @Override
        public void write(JsonGenerator json, Map<K, @Nullable V> value, RowColumns columns) {
            json.writeStartObject();
            value.forEach((name, item) -> {
                json.writeName(key.format().apply(name));
                if (item == null) {
                    json.writeNull();
                } else {
                    element.write(json, item, columns);
                }
            });
            json.writeEndObject();
        }

        @Override
        public Map<K, @Nullable V> read(JsonParser json, RowColumns columns) {
            Map<K, @Nullable V> values = new LinkedHashMap<>();
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                K known = key.parse().apply(name);
                V item = json.nextToken() == JsonToken.VALUE_NULL ? null : element.read(json, columns);
                if (known != null) {
                    values.put(known, item);
                }
            }
            return Collections.unmodifiableMap(values);
        }

        @Override
        public Map<K, @Nullable V> missing() {
            return Map.of();
        }
    }

    /** The value, or null if it is absent. */
    record OptionalType<E>(JsonType<E> element) implements JsonType<Optional<E>> {

        @Override
        public void write(JsonGenerator json, Optional<E> value, RowColumns columns) {
            if (value.isPresent()) {
                element.write(json, value.get(), columns);
            } else {
                json.writeNull();
            }
        }

        @Override
        public Optional<E> read(JsonParser json, RowColumns columns) {
            return Optional.ofNullable(element.read(json, columns));
        }

        @Override
        public Optional<E> missing() {
            return Optional.empty();
        }
    }
}
