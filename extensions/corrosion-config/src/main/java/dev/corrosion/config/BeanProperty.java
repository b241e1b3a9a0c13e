package dev.corrosion.config;

import dev.corrosion.spring.internal.PropertySnapshot;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** A property of a mutable bean. As for Spring Boot's binder, its accessors may be package-private or fluent. */
final class BeanProperty {

    private static final Pattern ACCESSOR = Pattern.compile("(get|is|set)(.+)");

    final String key;
    private final Class<?> owner;
    private final @Nullable Field field;
    private @Nullable Method getter;
    private @Nullable Method setter;

    private BeanProperty(Class<?> owner, String name) {
        this.owner = owner;
        field = ReflectionUtils.findField(owner, name);
        Name other = field == null ? null : field.getAnnotation(Name.class);
        key = DataObjectPropertyName.toDashedForm(other == null ? name : other.value());
    }

    /** Returns the properties of a type that have one of these keys, by their own key. */
    static Map<ConfigurationPropertyName, BeanProperty> having(
            Set<ConfigurationPropertyName> keys, Class<?> type, ConfigurationPropertyName prefix) {
        Method[] methods = ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS);
        Arrays.sort(methods, Comparator.comparing(Method::getName).thenComparing(Method::toString));
        Map<String, BeanProperty> all = new TreeMap<>();
        for (Method method : methods) {
            Matcher accessor = ACCESSOR.matcher(method.getName());
            if (accessor.matches()
                    && (method.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0
                    && method.getParameterCount() == (accessor.group(1).equals("set") ? 1 : 0)) {
                all.computeIfAbsent(
                                StringUtils.uncapitalizeAsProperty(accessor.group(2)),
                                name -> new BeanProperty(type, name))
                        .add(method);
            }
        }
        Map<ConfigurationPropertyName, BeanProperty> found = new TreeMap<>();
        all.values().stream()
                .filter(property -> ConfigurationPropertyName.isValid(property.key))
                .forEach(property -> found.put(prefix.append(property.key), property));
        found.keySet().removeIf(name -> keys.stream().noneMatch(key -> PropertySnapshot.isWithin(key, name)));
        return found;
    }

    /** Getters come first, so that of overloaded setters the one with the getter's type is taken. */
    private void add(Method accessor) {
        if (accessor.getParameterCount() == 0) {
            getter = getter == null ? accessor : getter;
        } else if (setter == null || (getter != null && getter.getReturnType() == accessor.getParameterTypes()[0])) {
            setter = accessor;
        }
    }

    /** Returns the type, with the annotations that decide the conversion, such as {@code @DurationUnit}. */
    Bindable<Object> bindable() {
        ResolvableType type = setter == null
                ? ResolvableType.forMethodReturnType(Objects.requireNonNull(getter), owner)
                : ResolvableType.forMethodParameter(setter, 0, owner);
        return Bindable.of(type).withAnnotations(field == null ? null : field.getDeclaredAnnotations());
    }

    boolean hasSetter() {
        return setter != null;
    }

    /** Prefers the field for a simple value, because a getter may compute a fallback from other properties. */
    @Nullable Object read(Object bean) {
        Field own = ownField();
        if (own != null && (getter == null || BeanUtils.isSimpleValueType(own.getType()))) {
            return ReflectionUtils.getField(own, bean);
        }
        return getter == null ? null : invoke(getter, bean);
    }

    /** Sets the value in one step. A list or map without a setter is replaced too, or readers would see it half filled. */
    void write(Object bean, @Nullable Object value) {
        if (setter != null) {
            if (ClassUtils.isAssignableValue(setter.getParameterTypes()[0], value)) {
                invoke(setter, bean, value);
            }
        } else if (value != null && Containers.isContainer(value)) {
            Object present = read(bean);
            if (present != null && (present.getClass() != value.getClass() || !writeField(bean, value))) {
                Containers.replaceContent(present, value);
            }
        }
    }

    /** Bypasses the setter. Returns false if the property has no field that takes the value. */
    boolean writeField(Object bean, @Nullable Object value) {
        Field own = ownField();
        if (own == null || !ClassUtils.isAssignableValue(own.getType(), value)) {
            return false;
        }
        ReflectionUtils.setField(own, bean, value);
        return true;
    }

    private @Nullable Field ownField() {
        return field != null
                        && !Modifier.isStatic(field.getModifiers())
                        && ClassUtils.isAssignable(bindable().getType().toClass(), field.getType())
                        && field.trySetAccessible()
                ? field
                : null;
    }

    private static @Nullable Object invoke(Method method, Object bean, @Nullable Object... arguments) {
        ReflectionUtils.makeAccessible(method);
        return ReflectionUtils.invokeMethod(method, bean, arguments);
    }
}
