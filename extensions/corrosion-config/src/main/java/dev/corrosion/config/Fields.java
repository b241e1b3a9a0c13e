package dev.corrosion.config;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.util.ReflectionUtils;

/** Saved fields of an object, which can be put back without running any of its code. */
record Fields(Object owner, Map<Field, @Nullable Object> values) {

    /** Includes static variables, which some setters assign. Leaves out the fields that a module hides. */
    static Fields of(Object owner) {
        Map<Field, @Nullable Object> values = new LinkedHashMap<>();
        try {
            ReflectionUtils.doWithFields(
                    owner.getClass(),
                    field -> values.put(field, field.get(owner)),
                    field -> !(isStatic(field) && Modifier.isFinal(field.getModifiers())) && field.trySetAccessible());
        } catch (IllegalStateException ignored) {
            // A field has a type from a library that is absent.
        }
        return new Fields(owner, values);
    }

    /** Returns those of the saved values that the object no longer has. */
    Map<Field, @Nullable Object> overwritten() {
        Map<Field, @Nullable Object> lost = new LinkedHashMap<>(values);
        lost.keySet().removeIf(field -> {
            Object now = ReflectionUtils.getField(field, owner);
            return field.getType().isPrimitive() ? Objects.equals(now, values.get(field)) : now == values.get(field);
        });
        return lost;
    }

    void restore() {
        overwritten().forEach((field, value) -> ReflectionUtils.setField(field, owner, value));
    }

    /** Returns a shallow copy, or the object itself if its fields cannot be written. */
    static Object copy(Object owner) {
        try {
            Object copy = new ObjenesisStd(false).newInstance(owner.getClass());
            ReflectionUtils.doWithFields(owner.getClass(), ReflectionUtils::makeAccessible, field -> !isStatic(field));
            ReflectionUtils.doWithFields(owner.getClass(), f -> f.set(copy, f.get(owner)), field -> !isStatic(field));
            return copy;
        } catch (RuntimeException e) {
            return owner;
        }
    }

    static boolean isStatic(Field field) {
        return Modifier.isStatic(field.getModifiers());
    }
}
