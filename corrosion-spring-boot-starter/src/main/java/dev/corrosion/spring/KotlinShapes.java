package dev.corrosion.spring;

import dev.corrosion.spring.ObjectShape.Property;
import dev.corrosion.spring.ObjectShape.Target;
import dev.corrosion.sql.ValueClass;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.jvm.internal.DefaultConstructorMarker;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KMutableProperty;
import kotlin.reflect.KParameter;
import kotlin.reflect.KType;
import kotlin.reflect.KVisibility;
import kotlin.reflect.full.KClasses;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Reads what Java's reflection does not show of a class of Kotlin: defaults, nullability and value classes. Must be
 * used only if kotlin-reflect is present.
 *
 * <p>Constructors and setters are called directly: kotlin-reflect fails for value classes that are private, or nullable
 * and nested.
 */
final class KotlinShapes {

    private KotlinShapes() {}

    /** Returns the shape of a class; null if Kotlin does not know the constructor or a name of its parameters. */
    static @Nullable ObjectShape of(Constructor<?> constructor, List<Property> beanProperties) {
        KFunction<?> function = ReflectJvmMapping.getKotlinFunction(constructor);
        if (function == null || function.getParameters().stream().anyMatch(parameter -> parameter.getName() == null)) {
            return null;
        }
        Class<?> type = constructor.getDeclaringClass();
        List<Target> parameters = function.getParameters().stream()
                .map(parameter -> target(parameter, ResolvableType.forClass(type)))
                .toList();
        Constructor<?> called =
                parameters.stream().anyMatch(Target::hasDefault) ? withDefaults(constructor, parameters) : constructor;
        ReflectionUtils.makeAccessible(called);
        Class<?>[] compiled = called.getParameterTypes();
        return new ObjectShape(
                parameters,
                values -> call(type, () -> called.newInstance(arguments(parameters, compiled, values))),
                properties(type, beanProperties));
    }

    /** Returns the only parameter of a value class. */
    static Target content(ResolvableType valueClass) {
        KClass<?> kotlin = JvmClassMappingKt.getKotlinClass(valueClass.toClass());
        return target(KClasses.getPrimaryConstructor(kotlin).getParameters().get(0), valueClass);
    }

    /** Returns the generated constructor that also takes a bit for each parameter that is left out, and a marker. */
    private static Constructor<?> withDefaults(Constructor<?> constructor, List<Target> parameters) {
        int count = parameters.size();
        int marker = count + (count + Integer.SIZE - 1) / Integer.SIZE;
        Class<?>[] plain = constructor.getParameterTypes();
        for (Constructor<?> other : constructor.getDeclaringClass().getDeclaredConstructors()) {
            Class<?>[] types = other.getParameterTypes();
            if (types.length == marker + 1
                    && types[marker] == DefaultConstructorMarker.class
                    && IntStream.range(count, marker).allMatch(i -> types[i] == int.class)
                    && IntStream.range(0, count)
                            .allMatch(i -> types[i] == plain[i] || isBoxed(parameters.get(i), types[i], plain[i]))) {
                return other;
            }
        }
        throw new RowMappingException("Cannot find the defaults of " + constructor + "; pass a RowMapper");
    }

    /** A value class whose content may be null keeps its box where it may be left out. */
    private static boolean isBoxed(Target parameter, Class<?> type, Class<?> plain) {
        return parameter.hasDefault()
                && !plain.isPrimitive()
                && type == parameter.type().toClass();
    }

    private static @Nullable Object[] arguments(
            List<Target> parameters, Class<?>[] compiled, @Nullable Object[] values) {
        @Nullable Object[] arguments = new Object[compiled.length];
        int[] leftOut = new int[values.length / Integer.SIZE + 1];
        for (int i = 0; i < values.length; i++) {
            if (values[i] == ObjectShape.Factory.DEFAULT) {
                leftOut[i / Integer.SIZE] |= 1 << (i % Integer.SIZE);
                arguments[i] = Array.get(Array.newInstance(compiled[i], 1), 0); // null, 0 or false
            } else {
                arguments[i] =
                        ValueClass.argument(values[i], parameters.get(i).type().toClass(), compiled[i]);
            }
        }
        for (int i = values.length; i < compiled.length - 1; i++) {
            arguments[i] = leftOut[i - values.length];
        }
        return arguments;
    }

    /** As properties of a bean, those of a value class and those like {@code isSold} have other names. */
    private static List<Property> properties(Class<?> type, List<Property> beanProperties) {
        Map<String, Property> byName = new LinkedHashMap<>();
        beanProperties.forEach(property -> byName.put(property.target().name(), property));
        for (Object member : KClasses.getMemberProperties(JvmClassMappingKt.getKotlinClass(type))) {
            if (member instanceof KMutableProperty<?> property
                    && ReflectJvmMapping.getJavaSetter(property) != null
                    && property.getSetter().getVisibility() == KVisibility.PUBLIC) {
                byName.put(property.getName(), property(type, property));
            }
        }
        return List.copyOf(byName.values());
    }

    private static Property property(Class<?> owner, KMutableProperty<?> property) {
        Method setter = ReflectJvmMapping.getJavaSetter(property);
        ReflectionUtils.makeAccessible(setter);
        ResolvableType type = resolve(property.getReturnType(), ResolvableType.forClass(owner));
        // A setter that is inherited from a generic class takes the box, and has no suffix.
        Class<?> compiled = setter.getName().contains("-") ? setter.getParameterTypes()[0] : type.toClass();
        return new Property(
                new Target(property.getName(), type, isNullable(property.getReturnType()), false),
                (object, value) ->
                        call(owner, () -> setter.invoke(object, ValueClass.argument(value, type.toClass(), compiled))));
    }

    private static Target target(KParameter parameter, ResolvableType owner) {
        KType type = parameter.getType();
        return new Target(parameter.getName(), resolve(type, owner), isNullable(type), parameter.isOptional());
    }

    /** A type variable may be nullable, and so may a type that is inferred from Java, which only its text tells. */
    private static boolean isNullable(KType type) {
        return type.isMarkedNullable()
                || !(type.getClassifier() instanceof KClass)
                || type.toString().endsWith("!");
    }

    /** @param type null for a star */
    private static ResolvableType resolve(@Nullable KType type, ResolvableType owner) {
        if (type == null) {
            return ResolvableType.forClass(Object.class);
        }
        if (!(type.getClassifier() instanceof KClass<?> kotlin)) {
            int variable = JvmClassMappingKt.getKotlinClass(owner.toClass())
                    .getTypeParameters()
                    .indexOf(type.getClassifier());
            return variable < 0 ? ResolvableType.forClass(Object.class) : owner.getGeneric(variable);
        }
        Class<?> raw = JvmClassMappingKt.getJavaObjectType(kotlin);
        if (raw.isArray()) {
            return ResolvableType.forType(ReflectJvmMapping.getJavaType(type));
        }
        ResolvableType[] arguments = type.getArguments().stream()
                .limit(raw.getTypeParameters().length) // the others belong to outer classes
                .map(argument -> resolve(argument.getType(), owner))
                .toArray(ResolvableType[]::new);
        return arguments.length == 0
                ? ResolvableType.forClass(raw)
                : ResolvableType.forClassWithGenerics(raw, arguments);
    }

    private static Object call(Class<?> type, Callable<?> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw new RowMappingException(
                    "Cannot map a row to " + type.getSimpleName() + ": " + NestedExceptionUtils.getMostSpecificCause(e),
                    e);
        }
    }
}
