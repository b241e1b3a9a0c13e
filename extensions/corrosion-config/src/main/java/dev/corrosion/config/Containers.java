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

    static boolean isContainer(Object value) {
        return value instanceof Collection || value instanceof Map;
    }

    /** Returns a copy of a container that has the given type, if possible of the same class. Returns any other value itself. */
    static @Nullable Object copy(@Nullable Object value, Class<?> type) {
        if (value == null || !isContainer(value)) {
            return value;
        }
        Object copy;
        if (!(value instanceof SortedMap || value instanceof SortedSet)
                && ClassUtils.hasConstructor(value.getClass())) {
            copy = BeanUtils.instantiateClass(value.getClass());
        } else {
            copy = value instanceof Map
                    ? CollectionFactory.createApproximateMap(value, 0)
                    : CollectionFactory.createApproximateCollection(value, 0);
        }
        replaceContent(copy, value);
        return type.isInstance(copy) ? copy : value;
    }

    /** Adds before it removes, so that a reader never finds the container empty. */
    @SuppressWarnings("unchecked")
    static void replaceContent(Object container, Object content) {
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
    }
}
