package dev.corrosion.spring;

import java.beans.PropertyDescriptor;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/**
 * How objects of a class are created and filled.
 *
 * @param properties all that can be set, including those that are parameters too
 */
record ObjectShape(List<Target> parameters, Factory factory, List<Property> properties) {

    /**
     * Constructor parameter or property.
     *
     * @param hasDefault whether it needs no value
     */
    record Target(String name, ResolvableType type, boolean nullable, boolean hasDefault) {

        Target(String name, ResolvableType type) {
            this(name, type, !type.toClass().isPrimitive(), false);
        }
    }

    record Property(Target target, BiConsumer<Object, @Nullable Object> setter) {}

    interface Factory {
        /** Argument for a parameter that is to take its default. */
        Object DEFAULT = new Object();

        Object create(@Nullable Object[] arguments);
    }

    static ObjectShape of(Class<?> type) {
        Constructor<?> constructor = BeanUtils.getResolvableConstructor(type);
        List<Property> properties = type.isRecord()
                ? List.of()
                : Stream.of(BeanUtils.getPropertyDescriptors(type))
                        .flatMap(ObjectShape::settable)
                        .toList();
        ObjectShape kotlin = KotlinDetector.isKotlinReflectPresent() && KotlinDetector.isKotlinType(type)
                ? KotlinShapes.of(constructor, properties)
                : null;
        return kotlin != null
                ? kotlin
                : new ObjectShape(
                        parameters(type, constructor),
                        arguments -> BeanUtils.instantiateClass(constructor, arguments),
                        properties);
    }

    private static List<Target> parameters(Class<?> type, Constructor<?> constructor) {
        if (type.isRecord()) {
            return Stream.of(type.getRecordComponents())
                    .map((RecordComponent c) -> new Target(c.getName(), ResolvableType.forType(c.getGenericType())))
                    .toList();
        }
        if (constructor.getParameterCount() == 0) {
            return List.of();
        }
        @Nullable String[] names = BeanUtils.getParameterNames(constructor);
        List<Target> targets = new ArrayList<>(names.length);
        for (int i = 0; i < names.length; i++) {
            targets.add(new Target(
                    Objects.requireNonNull(
                            names[i], "Constructor parameter names are not available; compile with -parameters"),
                    ResolvableType.forConstructorParameter(constructor, i)));
        }
        return List.copyOf(targets);
    }

    private static Stream<Property> settable(PropertyDescriptor property) {
        Method setter = property.getWriteMethod();
        return setter == null
                ? Stream.empty()
                : Stream.of(new Property(
                        new Target(property.getName(), ResolvableType.forMethodParameter(setter, 0)),
                        (object, value) -> PropertyAccessorFactory.forBeanPropertyAccess(object)
                                .setPropertyValue(property.getName(), value)));
    }
}
