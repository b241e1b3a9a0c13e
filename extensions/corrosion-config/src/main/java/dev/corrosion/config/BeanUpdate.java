package dev.corrosion.config;

import dev.corrosion.spring.internal.PropertySnapshot;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.util.ReflectionUtils;

/**
 * The values that a change gives to one {@code @ConfigurationProperties} bean. They are converted and validated without a call of the
 * bean's constructor, setters or callbacks, since those may have effects that a rejection could not take back.
 */
final class BeanUpdate {

    /** @param owner the bean, or an object that is nested in it */
    private record Assignment(
            Object owner, BeanProperty property, @Nullable Object value) {}

    private final PropertiesBean bean;
    private final BeanBinder binder;
    private final BeanDefaults defaults;
    private final List<Assignment> assignments = new ArrayList<>();

    /** For a bean that is itself a list or map. */
    private @Nullable Object content;

    /**
     * Computes the values.
     *
     * @param instance null to check only whether the values can be converted
     * @throws BindException if a value does not fit
     */
    BeanUpdate(PropertiesBean bean, @Nullable Object instance, BeanBinder binder, BeanDefaults defaults) {
        this.bean = bean;
        this.binder = binder;
        this.defaults = defaults;
        if (bean.isImmutable()) {
            Object created =
                    binder.bind(bean.prefix(), Bindable.of(bean.type()).withBindMethod(BindMethod.VALUE_OBJECT));
            binder.validate(() -> created);
        } else if (bean.isContainer()) {
            Object initial = instance == null ? null : defaults.content(instance);
            content = valueOf(bean.prefix(), Bindable.of(bean.genericType()), initial);
        } else {
            collect(bean.type(), instance, bean.prefix());
            binder.validate(() -> instance == null ? null : preview(instance));
        }
    }

    private void collect(Class<?> type, @Nullable Object owner, ConfigurationPropertyName prefix) {
        Map<ConfigurationPropertyName, BeanProperty> properties = BeanProperty.having(bean.keys(), type, prefix);
        if (!bean.annotation().ignoreUnknownFields()) {
            for (ConfigurationPropertyName key : bean.keys()) {
                if (prefix.isAncestorOf(key)
                        && binder.hasValue(key)
                        && properties.keySet().stream().noneMatch(name -> PropertySnapshot.isWithin(key, name))) {
                    throw new Rejection(List.of(key), "no such property" + Rejection.inBean(bean.name()));
                }
            }
        }
        properties.forEach((name, property) -> {
            Object initial = owner == null ? null : defaults.of(owner, property);
            Object value = initial;
            if (initial != null && BeanDefaults.mayBeNested(initial) && !binder.hasValue(name)) {
                collect(initial.getClass(), initial, name);
            } else {
                value = valueOf(name, property.bindable(), initial);
            }
            if (owner == null) {
                return;
            } else if (!property.hasSetter()
                    && !Objects.equals(value, initial)
                    && (initial == null || !Containers.isContainer(initial))
                    && !Objects.equals(value, property.read(owner))) {
                throw new Rejection(List.of(name), "the property has no setter" + Rejection.inBean(bean.name()));
            }
            assignments.add(new Assignment(owner, property, value));
        });
    }

    /** Spring Boot adds entries to the default of a map. It gets no other default, since it would change that object. */
    private @Nullable Object valueOf(
            ConfigurationPropertyName name, Bindable<Object> target, @Nullable Object initial) {
        boolean isContainer = initial != null && Containers.isContainer(initial);
        Object bound = binder.bind(name, isContainer ? target.withSuppliedValue(() -> initial) : target);
        return bound == null ? initial : bound;
    }

    /**
     * Returns an object whose fields have the new values, for validation. Returns null if a property has no field, in which case only
     * {@link #apply} validates.
     */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object preview(Object owner) {
        Object preview = new ObjenesisStd(false).newInstance(owner.getClass());
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(owner.getClass(), fields::add, field -> !Modifier.isStatic(field.getModifiers()));
        if (!fields.stream().allMatch(Field::trySetAccessible)) {
            return null;
        }
        fields.forEach(field -> ReflectionUtils.setField(field, preview, ReflectionUtils.getField(field, owner)));
        for (Assignment assignment : assignments) {
            if (assignment.owner() == owner) {
                Object value = assignment.value();
                boolean isNested = assignments.stream().anyMatch(other -> other.owner() == value);
                Object shown = isNested && value != null ? preview(value) : value;
                if ((isNested && shown == null) || !assignment.property().writeField(preview, shown)) {
                    return null;
                }
            }
        }
        return preview;
    }

    /** Calls the setters, and validates what they have made of the values. */
    void apply(Object instance) {
        if (content != null) {
            Containers.replaceContent(instance, content);
        }
        assignments.forEach(assignment -> assignment.property().write(assignment.owner(), assignment.value()));
        binder.validate(() -> instance);
    }
}
