package dev.corrosion.config;

import dev.corrosion.spring.internal.PropertySnapshot;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** A property of a mutable bean. As for Spring Boot's binder, its accessors may be package-private or fluent. */
final class BeanProperty {

    private static final Pattern ACCESSOR = Pattern.compile("(get|is|set)(.+)");

    private final @Nullable Field field;
    private final String key;
    private final List<Method> setters = new ArrayList<>();
    private @Nullable Method getter;

    private BeanProperty(Class<?> type, String name) {
        Field found = ReflectionUtils.findField(type, name);
        field = found == null || Modifier.isStatic(found.getModifiers()) ? null : found;
        Name other = found == null ? null : found.getAnnotation(Name.class);
        key = DataObjectPropertyName.toDashedForm(other == null ? name : other.value());
    }

    /** Returns the properties of a type that have one of these keys, by their own key. */
    static Map<ConfigurationPropertyName, BeanProperty> having(
            Set<ConfigurationPropertyName> keys, Class<?> type, ConfigurationPropertyName prefix) {
        Map<String, BeanProperty> all = new TreeMap<>();
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            Matcher accessor = ACCESSOR.matcher(method.getName());
            if (accessor.matches()
                    && (method.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0
                    && method.getParameterCount() == (accessor.group(1).equals("set") ? 1 : 0)) {
                BeanProperty property = all.computeIfAbsent(
                        StringUtils.uncapitalizeAsProperty(accessor.group(2)), name -> new BeanProperty(type, name));
                if (method.getParameterCount() == 0) {
                    property.getter = method;
                } else {
                    property.setters.add(method);
                }
            }
        }
        Map<ConfigurationPropertyName, BeanProperty> found = new TreeMap<>();
        all.values().stream()
                .filter(property -> ConfigurationPropertyName.isValid(property.key))
                .forEach(property -> found.put(prefix.append(property.key), property));
        found.keySet().removeIf(name -> keys.stream().noneMatch(key -> PropertySnapshot.isWithin(key, name)));
        return found;
    }

    /**
     * Gives a bean the values that its copy has for the changed keys. Each property goes to its new value in one step.
     *
     * @param bound what the binder has passed to the copy. A getter may return something else, or be missing
     */
    static void transfer(
            Object copy,
            Object bean,
            ConfigurationPropertyName prefix,
            Set<ConfigurationPropertyName> changed,
            Map<ConfigurationPropertyName, Object> bound) {
        if (!replaceContent(copy, bean)) {
            having(changed, bean.getClass(), prefix).forEach((name, property) -> {
                Object value = bound.containsKey(name) ? bound.get(name) : property.read(copy);
                if (!property.set(bean, value) && !property.replaceContainer(copy, bean)) {
                    Object from = property.read(copy);
                    Object to = property.read(bean);
                    if (from != null && to != null && !BeanUtils.isSimpleValueType(to.getClass())) {
                        transfer(from, to, name, changed, bound);
                    }
                }
            });
        }
    }

    private boolean set(Object bean, @Nullable Object value) {
        for (Method setter : setters) {
            if (ClassUtils.isAssignableValue(setter.getParameterTypes()[0], value)) {
                ReflectionUtils.makeAccessible(setter);
                ReflectionUtils.invokeMethod(setter, bean, new Object[] {value});
                return true;
            }
        }
        return false;
    }

    /** Replaces a list or map that has no setter. If its content were replaced, readers would see it half filled. */
    private boolean replaceContainer(Object copy, Object bean) {
        Object value = field == null ? null : valueOf(field, copy);
        if (field == null || !(value instanceof Collection || value instanceof Map)) {
            return false;
        }
        ReflectionUtils.setField(field, bean, value);
        return true;
    }

    /** For a list or map that is itself the bean, or has no field of its name. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"})
    private static boolean replaceContent(Object copy, Object bean) {
        if (copy == bean) {
            return true;
        } else if (copy instanceof Map<?, ?> from && bean instanceof Map<?, ?> to) {
            ((Map<Object, Object>) to).putAll(from);
            to.keySet().retainAll(from.keySet());
        } else if (copy instanceof List<?> from && bean instanceof List<?> to) {
            int former = to.size();
            ((List<Object>) to).addAll(from);
            to.subList(0, former).clear();
        } else if (copy instanceof Collection<?> from && bean instanceof Collection<?> to) {
            ((Collection<Object>) to).addAll(from);
            to.retainAll(from);
        } else {
            return false;
        }
        return true;
    }

    private @Nullable Object read(Object bean) {
        if (getter == null) {
            return field == null ? null : valueOf(field, bean);
        }
        ReflectionUtils.makeAccessible(getter);
        return ReflectionUtils.invokeMethod(getter, bean);
    }

    private static @Nullable Object valueOf(Field field, Object bean) {
        field.setAccessible(true);
        return ReflectionUtils.getField(field, bean);
    }
}
