package dev.corrosion.config;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.util.ReflectionUtils;

/** Saves and restores the fields of an object without running any of its code. */
final class Fields {

    private Fields() {}

    /** Includes static variables, which some setters assign. Leaves out the fields that a module hides. */
    static Map<Field, @Nullable Object> read(Object owner) {
        Map<Field, @Nullable Object> values = new LinkedHashMap<>();
        ReflectionUtils.doWithFields(
                owner.getClass(),
                field -> values.put(field, field.get(owner)),
                field -> !(isStatic(field) && Modifier.isFinal(field.getModifiers())) && field.trySetAccessible());
        return values;
    }

    static void write(Object owner, Map<Field, @Nullable Object> values) {
        differing(owner, values).forEach((field, value) -> ReflectionUtils.setField(field, owner, value));
    }

    /** Returns those of the saved values that the object no longer has. */
    static Map<Field, @Nullable Object> differing(Object owner, Map<Field, @Nullable Object> saved) {
        Map<Field, @Nullable Object> values = new LinkedHashMap<>(saved);
        values.keySet().removeIf(field -> {
            Object now = ReflectionUtils.getField(field, owner);
            return field.getType().isPrimitive() ? Objects.equals(now, saved.get(field)) : now == saved.get(field);
        });
        return values;
    }

    /** The result tells whether a field of one of the objects has changed since this call. */
    static BooleanSupplier watch(List<@Nullable Object> objects) {
        IdentityHashMap<Object, Map<Field, @Nullable Object>> saved = new IdentityHashMap<>();
        for (Object object : objects) {
            try {
                if (object != null && object.getClass().getClassLoader() != null) {
                    saved.put(object, read(object));
                }
            } catch (IllegalStateException ignored) {
                // A field has a type from a library that is absent.
            }
        }
        return () -> saved.entrySet().stream()
                .anyMatch(e -> !differing(e.getKey(), e.getValue()).isEmpty());
    }

    /** Returns a shallow copy, or the object itself if its fields cannot be written. */
    static Object copy(Object owner) {
        try {
            Object copy = new ObjenesisStd(false).newInstance(owner.getClass());
            ReflectionUtils.doWithFields(owner.getClass(), ReflectionUtils::makeAccessible, field -> !isStatic(field));
            Map<Field, @Nullable Object> values = read(owner);
            values.keySet().removeIf(Fields::isStatic);
            write(copy, values);
            return copy;
        } catch (RuntimeException e) {
            return owner;
        }
    }

    static boolean isStatic(Field field) {
        return Modifier.isStatic(field.getModifiers());
    }
}
