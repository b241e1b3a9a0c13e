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

    /** Array. Elements may be null. */
    record ArrayType<E>(JsonType<E> element, boolean isSet) implements JsonType<Collection<@Nullable E>> {

        @Override
        public void write(JsonGenerator json, Collection<@Nullable E> values, RowColumns columns) {
            json.writeStartArray();
            for (E value : values) {
                element.writeNullable(json, value, columns);
            }
            json.writeEndArray();
        }

        @Override
        public Collection<@Nullable E> read(JsonParser json, RowColumns columns) {
            if (json.currentToken() != JsonToken.START_ARRAY) {
                throw new IllegalArgumentException("expected an array, not " + json.currentToken());
            }
            List<@Nullable E> values = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                values.add(json.currentToken() == JsonToken.VALUE_NULL ? null : element.read(json, columns));
            }
            return isSet
                    ? Collections.unmodifiableSet(new LinkedHashSet<>(values))
                    : Collections.unmodifiableList(values);
        }

        @Override
        public Collection<@Nullable E> missing() {
            return isSet ? Set.of() : List.of();
        }
    }

    /** Object. Values may be null. */
    record MapType<K, V>(TextType<K> key, JsonType<V> element) implements JsonType<Map<K, @Nullable V>> {

        @Override
        public void write(JsonGenerator json, Map<K, @Nullable V> value, RowColumns columns) {
            json.writeStartObject();
            value.forEach((name, item) -> {
                json.writeName(key.format().apply(name));
                element.writeNullable(json, item, columns);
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
            element.writeNullable(json, value.orElse(null), columns);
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
