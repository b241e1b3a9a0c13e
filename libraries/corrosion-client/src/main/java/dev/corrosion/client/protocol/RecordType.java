package dev.corrosion.client.protocol;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Record as an object with a property for each component that is not null. When reading, unknown properties are skipped and
 * missing ones are null, zero or empty, so that both sides may be of different releases.
 *
 * @param <T> the record class
 */
final class RecordType<T> implements JsonType<T> {

    private static final Set<Class<?>> KNOWN = ConcurrentHashMap.newKeySet();

    private final Constructor<T> constructor;
    private final List<Component> components;

    private record Component(String name, Method accessor, JsonType<Object> type) {}

    RecordType(Class<T> type) {
        KNOWN.add(type);
        RecordComponent[] declared = type.getRecordComponents();
        try {
            constructor = type.getDeclaredConstructor(
                    Arrays.stream(declared).map(RecordComponent::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("a record has a canonical constructor: " + type, e);
        }
        components = Arrays.stream(declared)
                .map(component -> new Component(
                        component.getName(), component.getAccessor(), JsonTypes.of(component.getGenericType())))
                .toList();
    }

    /** Returns the classes for which there is an instance. */
    static Set<Class<?>> known() {
        return Set.copyOf(KNOWN);
    }

    @Override
    public void write(JsonGenerator json, T value, RowColumns columns) {
        json.writeStartObject();
        writeProperties(json, value, columns);
        json.writeEndObject();
    }

    void writeProperties(JsonGenerator json, T value, RowColumns columns) {
        for (Component component : components) {
            Object item = get(component, value);
            if (item != null) {
                json.writeName(component.name());
                component.type().write(json, item, columns);
            }
        }
    }

    private static @Nullable Object get(Component component, Object value) {
        try {
            return component.accessor().invoke(value);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException("cannot read " + component.accessor(), e);
        }
    }

    @Override
    public T read(JsonParser json, RowColumns columns) {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("expected an object, not " + json.currentToken());
        }
        return readProperties(json, columns);
    }

    /** Reads the remaining properties of an object, up to its end. */
    T readProperties(JsonParser json, RowColumns columns) {
        @Nullable Object[] values = new @Nullable Object[components.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = components.get(i).type().missing();
        }
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            int index = indexOf(name);
            JsonToken token = json.nextToken();
            if (index < 0) {
                json.skipChildren();
            } else if (token != JsonToken.VALUE_NULL) {
                values[index] = components.get(index).type().read(json, columns);
            }
        }
        return create(values);
    }

    private int indexOf(String name) {
        for (int i = 0; i < components.size(); i++) {
            if (components.get(i).name().equals(name)) {
                return i;
            }
        }
        return -1;
    }

    private T create(@Nullable Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(
                    "invalid " + constructor.getDeclaringClass().getSimpleName() + ": " + e.getTargetException(), e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create " + constructor.getDeclaringClass(), e);
        }
    }
}
