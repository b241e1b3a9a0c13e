package dev.corrosion.config;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.CollectionFactory;
import org.springframework.util.ClassUtils;

/** Copies and updates the lists, sets and maps of beans. */
final class Containers {

    private Containers() {}

    static boolean isContainer(@Nullable Object value) {
        return value instanceof Collection || value instanceof Map;
    }

    /** Counts the entries of the JDK's containers. Another one may be a proxy, or remote. */
    static int entries(List<@Nullable Object> values) {
        return values.stream()
                .filter(value -> value != null && value.getClass().getClassLoader() == null)
                .mapToInt(v -> v instanceof Map<?, ?> map ? map.size() : v instanceof Collection<?> c ? c.size() : 0)
                .sum();
    }

    /** Returns a copy of a container that has the given type. Returns any other value itself. */
    static @Nullable Object copy(@Nullable Object value, Class<?> type) {
        return value != null && isContainer(value) ? like(value, type, value) : value;
    }

    /** Returns a new container with the content, if possible of the same class and order. Returns the given one if that fails. */
    static Object like(Object value, Class<?> type, Object content) {
        try {
            Object copy = value instanceof Map
                    ? CollectionFactory.createApproximateMap(value, 0)
                    : CollectionFactory.createApproximateCollection(value, 0);
            boolean isSorted = value instanceof SortedMap || value instanceof SortedSet;
            if (!isSorted && (ClassUtils.hasConstructor(value.getClass()) || !type.isInstance(copy))) {
                copy = BeanUtils.instantiateClass(value.getClass());
            }
            return type.isInstance(copy) ? replaceContent(copy, content) : value;
        } catch (RuntimeException e) {
            return value; // it is read-only, or has no usable constructor
        }
    }

    /** Adds before it removes, so that a reader never finds the container empty. */
    @SuppressWarnings("unchecked")
    static Object replaceContent(Object container, Object content) {
        if (container instanceof Map<?, ?> to && content instanceof Map<?, ?> from) {
            ((Map<Object, Object>) to).putAll(from);
            to.keySet().retainAll(from.keySet());
        } else if (container instanceof List<?> to && content instanceof List<?> from) {
            int former = to.size();
            ((List<Object>) to).addAll(from);
            to.subList(0, former).clear();
        } else if (container instanceof Collection<?> to && content instanceof Collection<?> from) {
            ((Collection<Object>) to).addAll(from);
            to.retainAll(from);
        }
        return container;
    }
}
