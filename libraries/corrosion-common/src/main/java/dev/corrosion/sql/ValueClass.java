package dev.corrosion.sql;

import dev.corrosion.values.internal.TimeForms;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KType;
import kotlin.reflect.full.KClasses;
import org.jspecify.annotations.Nullable;

/**
 * A class of Kotlin that stands for one other value, its content, and is stored as that: a value class, an unsigned
 * number, or Kotlin's own Duration, Instant or Uuid. Kotlin is needed only when such a class is met.
 */
public final class ValueClass {

    private static final ClassValue<Optional<ValueClass>> KNOWN = new ClassValue<>() {
        @Override
        protected Optional<ValueClass> computeValue(Class<?> type) {
            return Optional.ofNullable(describe(type));
        }
    };

    private static final ClassValue<Optional<Method>> UNBOX = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            return isInline(type) ? Optional.of(method(type, "unbox")) : Optional.empty();
        }
    };

    private final @Nullable Class<?> counterpart;
    private final Conversion unwrap;
    private final Conversion wrap;

    private ValueClass(@Nullable Class<?> counterpart, Conversion unwrap, Conversion wrap) {
        this.counterpart = counterpart;
        this.unwrap = unwrap;
        this.wrap = wrap;
    }

    /**
     * Returns the description of such a class; null for any other.
     *
     * @throws IllegalArgumentException if it is a value class and kotlin-reflect is missing
     */
    public static @Nullable ValueClass of(Class<?> type) {
        return KNOWN.get(type).orElse(null);
    }

    /** Returns the innermost content of an instance of such a class, and any other value as it is. */
    public static @Nullable Object plain(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        ValueClass type = of(value.getClass());
        return type == null ? value : plain(type.unwrap(value));
    }

    /**
     * Returns a value as a compiled method takes it: in most places Kotlin passes a value class without its box.
     *
     * @param declared type of the parameter in Kotlin
     * @param compiled its type in the class file
     */
    public static @Nullable Object argument(@Nullable Object value, Class<?> declared, Class<?> compiled) {
        Method unbox = UNBOX.get(declared).orElse(null);
        return value == null || unbox == null || declared == compiled ? value : convert(unbox::invoke, value);
    }

    /** Returns the type of the content for a class of Kotlin's library; null if the constructor says it. */
    public @Nullable Class<?> counterpart() {
        return counterpart;
    }

    /** Returns the content, which may be of such a class again. */
    public @Nullable Object unwrap(Object value) {
        return convert(unwrap, value);
    }

    /**
     * Returns the instance with the given content.
     *
     * @throws IllegalArgumentException if the class refuses it
     */
    public @Nullable Object wrap(@Nullable Object content) {
        return convert(wrap, content);
    }

    private static @Nullable Object convert(Conversion conversion, @Nullable Object value) {
        try {
            return conversion.apply(value);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(e.getTargetException().getMessage(), e.getTargetException());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("failed to convert a value of Kotlin: " + e, e);
        }
    }

    private static @Nullable ValueClass describe(Class<?> type) {
        return switch (type.getName()) {
            case "kotlin.UByte" -> unsigned(type, Byte.SIZE, BigInteger::byteValue);
            case "kotlin.UShort" -> unsigned(type, Short.SIZE, BigInteger::shortValue);
            case "kotlin.UInt" -> unsigned(type, Integer.SIZE, BigInteger::intValue);
            case "kotlin.ULong" -> unsigned(type, Long.SIZE, BigInteger::longValue);
            case "kotlin.time.Duration" -> duration(type);
            case "kotlin.time.Instant" ->
                new ValueClass(Instant.class, value -> Instant.parse(String.valueOf(value)), parser(type, "parse"));
            case "kotlin.uuid.Uuid" ->
                new ValueClass(UUID.class, value -> UUID.fromString(String.valueOf(value)), parser(type, "parse"));
            // The content of the others in Kotlin's library, such as Result, is private to it.
            default -> isInline(type) && !type.getName().startsWith("kotlin.") ? declared(type) : null;
        };
    }

    private static boolean isInline(Class<?> type) {
        return Stream.of(type.getDeclaredAnnotations())
                .anyMatch(mark -> mark.annotationType().getName().equals("kotlin.jvm.JvmInline"));
    }

    private static ValueClass declared(Class<?> type) {
        try {
            return Declared.describe(type);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("failed to find the constructor of " + type.getName(), e);
        } catch (NoClassDefFoundError e) {
            throw new IllegalArgumentException(
                    type.getName() + " is a value class; add org.jetbrains.kotlin:kotlin-reflect to store and read it",
                    e);
        }
    }

    private static ValueClass unsigned(Class<?> type, int bits, Function<BigInteger, Object> signed) {
        Method box = method(type, "box");
        return new ValueClass(BigInteger.class, value -> new BigInteger(String.valueOf(value)), content -> {
            if (content instanceof BigInteger number && number.signum() >= 0 && number.bitLength() <= bits) {
                return box.invoke(null, signed.apply(number));
            }
            throw new IllegalArgumentException(content + " is no " + type.getSimpleName());
        });
    }

    /** Is read from text only, since a number does not say its unit. */
    private static ValueClass duration(Class<?> type) {
        Method box = method(type, "box");
        Method unbox = method(type, "unbox");
        Method text = method(type, "toIsoString");
        Conversion parse = parser(type, "parseIsoString");
        return new ValueClass(
                String.class,
                value -> Duration.parse((String) text.invoke(null, unbox.invoke(value))),
                content -> box.invoke(null, parse.apply(plainDuration(String.valueOf(content)))));
    }

    /** Kotlin cannot add the large parts of the sortable form. */
    private static Object plainDuration(String text) {
        return TimeForms.parse(text) instanceof Duration length ? length : text;
    }

    private static Conversion parser(Class<?> type, String name) {
        try {
            Object companion = type.getField("Companion").get(null);
            Method parse = method(companion.getClass(), name);
            return content -> parse.invoke(companion, String.valueOf(content));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("failed to find the parser of " + type.getName(), e);
        }
    }

    /** Java cannot call these methods by name: Kotlin appends a dash and a suffix to those with value classes. */
    private static Method method(Class<?> type, String name) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() <= 1 && (method.getName() + "-").startsWith(name + "-"))
                .filter(Method::trySetAccessible)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(type.getName() + " has no method " + name));
    }

    private interface Conversion {
        @Nullable Object apply(@Nullable Object value) throws ReflectiveOperationException;
    }

    /** Uses kotlin-reflect, because Java's reflection shows a UInt as an int, and a Duration as a long. */
    private static final class Declared {

        static ValueClass describe(Class<?> type) throws NoSuchMethodException {
            KType content = KClasses.getPrimaryConstructor(JvmClassMappingKt.getKotlinClass(type))
                    .getParameters()
                    .get(0)
                    .getType();
            Class<?> declared = content.getClassifier() instanceof KClass<?> known
                    ? JvmClassMappingKt.getJavaClass(known)
                    : Object.class;
            Method box = method(type, "box");
            Method unbox = method(type, "unbox");
            Class<?> compiled = unbox.getReturnType();
            Method constructor = type.getDeclaredMethod("constructor-impl", compiled);
            constructor.setAccessible(true);
            Method boxContent = isInline(declared) && declared != compiled ? method(declared, "box") : null;
            return new ValueClass(
                    null,
                    value -> {
                        Object bare = unbox.invoke(value);
                        return boxContent == null || (bare == null && content.isMarkedNullable())
                                ? bare
                                : boxContent.invoke(null, bare);
                    },
                    value -> box.invoke(null, constructor.invoke(null, argument(value, declared, compiled))));
        }
    }
}
