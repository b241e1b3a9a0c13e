package dev.corrosion.client.protocol;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Sealed interface with records: an object whose first property, {@code type}, is the name of the record class. Unknown types
 * are read as null.
 *
 * @param <T> the interface
 */
final class SealedType<T> implements JsonType<T> {

    private static final String TYPE = "type";

    private final Map<String, RecordType<T>> types;

    @SuppressWarnings("unchecked") // the permitted subclasses implement T
    SealedType(Class<T> type) {
        types = Arrays.stream(type.getPermittedSubclasses())
                .collect(Collectors.toMap(
                        Class::getSimpleName,
                        subclass -> new RecordType<>((Class<T>) subclass),
                        (first, second) -> first,
                        LinkedHashMap::new));
    }

    @Override
    public void write(JsonGenerator json, T value, RowColumns columns) {
        String name = value.getClass().getSimpleName();
        json.writeStartObject();
        json.writeStringProperty(TYPE, name);
        Objects.requireNonNull(types.get(name)).writeProperties(json, value, columns);
        json.writeEndObject();
    }

    @Override
    public @Nullable T read(JsonParser json, RowColumns columns) {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("expected an object, not " + json.currentToken());
        }
        return readFrom(json, json.nextName(), columns);
    }

    /** Reads an object whose first property name has been read. */
    @Nullable T readFrom(JsonParser json, @Nullable String first, RowColumns columns) {
        if (!TYPE.equals(first) || json.nextToken() != JsonToken.VALUE_STRING) {
            throw new IllegalArgumentException("expected an object that begins with its type");
        }
        RecordType<T> type = types.get(json.getString());
        if (type == null) {
            while (json.nextName() != null) {
                json.nextToken();
                json.skipChildren();
            }
            return null;
        }
        return type.readProperties(json, columns);
    }
}
