package dev.corrosion.sql.binding;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the values of named parameters from a map, a record or a bean. */
final class NamedValues {

    private NamedValues() {}

    /** Returns those of the named values that the source has. */
    static Map<String, @Nullable Object> of(Object source, Collection<String> names) {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        for (String name : names) {
            if (source instanceof Map<?, ?> map) {
                if (map.containsKey(name)) {
                    values.put(name, map.get(name));
                }
            } else {
                accessor(source.getClass(), name).ifPresent(accessor -> values.put(name, read(source, accessor)));
            }
        }
        return values;
    }

    static List<@Nullable Object> components(Record record) {
        List<@Nullable Object> values = new ArrayList<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            values.add(read(record, component.getAccessor()));
        }
        return values;
    }

    private static Optional<Method> accessor(Class<?> type, String name) {
        String property = Character.toUpperCase(name.charAt(0)) + name.substring(1);
        // Kotlin names the getter of the property isOpen like the property.
        List<String> names =
                List.of("get" + property, type.isRecord() || name.matches("is\\p{Lu}.*") ? name : "is" + property);
        return Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() == 0 && method.getDeclaringClass() != Object.class)
                .filter(method -> names.contains(method.getName()))
                .findFirst();
    }

    private static @Nullable Object read(Object source, Method accessor) {
        try {
            accessor.trySetAccessible();
            return accessor.invoke(source);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "cannot read a parameter from " + accessor + ": " + Objects.requireNonNullElse(e.getCause(), e), e);
        }
    }
}
