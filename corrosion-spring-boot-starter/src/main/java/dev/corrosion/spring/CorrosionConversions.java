package dev.corrosion.spring;

import dev.corrosion.JavaValues;
import dev.corrosion.Statement;
import dev.corrosion.sql.ValueClass;
import dev.corrosion.sql.binding.ParameterBinder;
import dev.corrosion.values.internal.TimeForms;
import dev.corrosion.values.internal.ValueType;
import java.nio.charset.Charset;
import java.time.LocalDate;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TimeZone;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.converter.Converter;
import org.springframework.format.datetime.standard.DateTimeFormatterRegistrar;
import org.springframework.format.support.DefaultFormattingConversionService;
import org.springframework.util.ConcurrentReferenceHashMap;

/**
 * Converts values between Java types and SQLite's storage types, in both directions. Immutable and thread-safe.
 *
 * <p>Simple types are converted as by Spring. In addition, dates are read in ISO format and in SQLite's own, UUIDs from
 * 16 bytes, and instants from milliseconds. Other types, such as records, lists and maps, are stored as JSON text if a
 * {@link CorrosionJson} is available. Custom converters take precedence: a converter from text, a number or bytes is
 * used for reading, and a converter to text, a number or bytes from a type that SQLite does not support is used for
 * writing. A value class of Kotlin is converted as its content.
 */
public final class CorrosionConversions {

    private static final int UUID_BYTES = 16;

    private final DefaultFormattingConversionService service = new DefaultFormattingConversionService(false);
    private final Map<Class<?>, Converter<Object, ?>> writers = new LinkedHashMap<>();
    private final Map<ResolvableType, ObjectShape.Target> contents = new ConcurrentReferenceHashMap<>();
    private final ParameterBinder binder = new ParameterBinder(this::writeCustom, this::writeJson);
    private final List<Class<?>> readable;
    private final @Nullable CorrosionJson json;

    /** Creates conversions without JSON support and custom converters. */
    public CorrosionConversions() {
        this(null, List.of());
    }

    /**
     * Creates conversions with JSON support and custom converters.
     *
     * @param json converter for types that are stored as JSON; null to reject them
     * @param converters custom converters; must be classes, not lambdas, because their type arguments are read by
     *     reflection
     */
    public CorrosionConversions(@Nullable CorrosionJson json, Collection<? extends Converter<?, ?>> converters) {
        this.json = json;
        DateTimeFormatterRegistrar iso = new DateTimeFormatterRegistrar();
        iso.setUseIsoFormat(true);
        iso.registerFormatters(service);
        service.addConverter(Number.class, Boolean.class, number -> number.doubleValue() != 0);
        service.addConverter(byte[].class, UUID.class, CorrosionConversions::uuid);
        this.readable = converters.stream().flatMap(c -> register(c).stream()).toList();
    }

    @SuppressWarnings("unchecked") // a converter only receives values of its declared source type
    private List<Class<?>> register(Converter<?, ?> converter) {
        ResolvableType[] types =
                ResolvableType.forInstance(converter).as(Converter.class).getGenerics();
        Class<?> source = types[0].resolve();
        Class<?> target = types[1].resolve();
        if (source == null || target == null) {
            throw new IllegalArgumentException("Cannot determine the types of the converter "
                    + converter.getClass().getName()
                    + "; implement Converter<Source, Target> in a class instead of a lambda");
        }
        if (isNative(target) && !isNative(source)) {
            writers.put(source, (Converter<Object, ?>) converter);
            return List.of();
        }
        service.addConverter((Class<Object>) source, (Class<Object>) target, (Converter<Object, Object>) converter);
        return List.of(target);
    }

    /** Converts the value of a column to the given type. */
    @Nullable Object read(@Nullable Object value, ResolvableType type) {
        Class<?> wanted = type.resolve(Object.class);
        if (wanted == long.class && value instanceof Long && !readable.contains(Long.class)) {
            return value; // frequent, and the search for a converter would take most of the time of a row
        }
        ValueClass valueClass = readable.contains(wanted) ? null : ValueClass.of(wanted);
        if (valueClass != null) {
            return readContent(value, type, valueClass);
        }
        if (isOptional(wanted) && !readable.contains(wanted)) {
            return readOptional(value, type);
        }
        if (value == null || wanted == Object.class || (wanted.isInstance(value) && !type.hasGenerics())) {
            return value;
        }
        if (isComposite(wanted) && value instanceof String text) {
            if (json != null && (isContainer(wanted) || looksLikeJson(text))) {
                return json.read(text, type.getType());
            }
            if (isContainer(wanted)) {
                throw new IllegalStateException(
                        "Cannot read a " + wanted.getSimpleName() + " from JSON text; add Jackson 3"
                                + " (spring-boot-starter-jackson) or define a bean of type CorrosionJson");
            }
        }
        if (json != null && isJsonScalar(value, wanted, json)) {
            return json.read(value.toString(), type.getType());
        }
        return isReadAsByJdbc(value, wanted) ? JavaValues.read(value, wanted) : service.convert(value, wanted);
    }

    static boolean isOptional(Class<?> type) {
        return type == Optional.class
                || type == OptionalInt.class
                || type == OptionalLong.class
                || type == OptionalDouble.class;
    }

    private Object readOptional(@Nullable Object stored, ResolvableType type) {
        Class<?> wanted = type.toClass();
        // Older nodes store an empty one as JSON.
        Object value = "null".equals(stored) && type.resolveGeneric(0) != String.class ? null : stored;
        if (wanted == OptionalInt.class) {
            return value == null ? OptionalInt.empty() : OptionalInt.of(JavaValues.read(value, Integer.class));
        }
        if (wanted == OptionalLong.class) {
            return value == null ? OptionalLong.empty() : OptionalLong.of(JavaValues.read(value, Long.class));
        }
        if (wanted == OptionalDouble.class) {
            return value == null ? OptionalDouble.empty() : OptionalDouble.of(JavaValues.read(value, Double.class));
        }
        return Optional.ofNullable(read(value, type.getGeneric(0)));
    }

    /** Returns whether the value is a JSON string, number or boolean that was written for this type, as with {@code @JsonValue}. */
    private boolean isJsonScalar(Object value, Class<?> wanted, CorrosionJson mapper) {
        if (wanted.isPrimitive()
                || readable.contains(wanted)
                || ValueType.of(wanted).kind() != ValueType.Kind.UNSUPPORTED) {
            return false;
        }
        String text = value.toString();
        if (!text.startsWith("\"") && service.canConvert(value.getClass(), wanted)) {
            return false;
        }
        try {
            return mapper.write(mapper.read(text, wanted)).equals(text) || value instanceof Number;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private @Nullable Object readContent(@Nullable Object value, ResolvableType type, ValueClass valueClass) {
        Class<?> counterpart = valueClass.counterpart();
        if (counterpart != null) {
            return value == null ? null : valueClass.wrap(read(value, ResolvableType.forClass(counterpart)));
        }
        ObjectShape.Target target = contents.computeIfAbsent(type, KotlinShapes::content);
        Object content = value == null && target.nullable() ? null : read(value, target.type());
        return content == null && !target.nullable() ? null : valueClass.wrap(content);
    }

    /**
     * Returns whether a value is read by {@link JavaValues} instead of Spring's conversion service. That service does
     * not read these types in all formats in which they are written, nor all formats of JPA, such as a date in
     * milliseconds.
     */
    private boolean isReadAsByJdbc(Object value, Class<?> wanted) {
        return JavaValues.isKnown(wanted)
                && !readable.contains(wanted)
                && (Date.class.isAssignableFrom(wanted)
                        || TimeForms.TYPES.contains(wanted)
                        || wanted == LocalDate.class
                        || wanted == Calendar.class
                        || wanted == TimeZone.class
                        || wanted == Charset.class
                        || (wanted == Locale.class && value.equals("und"))
                        || !service.canConvert(value.getClass(), wanted));
    }

    private @Nullable Object writeCustom(Object value) {
        for (Map.Entry<Class<?>, Converter<Object, ?>> writer : writers.entrySet()) {
            if (writer.getKey().isInstance(value) && !isNative(value.getClass())) {
                return writer.getValue().convert(value);
            }
        }
        return value;
    }

    private String writeJson(Object value) {
        if (json == null) {
            throw new IllegalArgumentException("Cannot store a value of type "
                    + value.getClass().getName()
                    + "; convert it to text, a number or bytes, or add Jackson 3 (spring-boot-starter-jackson) or a"
                    + " bean of type CorrosionJson to store it as JSON");
        }
        try {
            return json.write(value);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "Cannot store a " + value.getClass().getName() + " as JSON: " + e.getMessage(), e);
        }
    }

    /** Returns a statement whose parameters the node understands. */
    Statement write(Statement statement) {
        return isNative(statement) ? statement : binder.bind(statement);
    }

    /** Like {@link #write}, for a subscription. */
    Statement writeSubscribed(Statement query) {
        return isNative(query) ? query : binder.bindSubscribed(query);
    }

    /** Returns whether the value is a JSON object that can be read as a map. */
    boolean isJsonObject(@Nullable Object value) {
        if (json == null
                || !(value instanceof String text)
                || !text.stripLeading().startsWith("{")) {
            return false;
        }
        try {
            json.read(text, Map.class);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    /** Returns whether rows are mapped to this type from a single column instead of one column per property. */
    boolean isSingleColumn(Class<?> type) {
        return !isComposite(type)
                || isContainer(type)
                || isOptional(type)
                || (JavaValues.isKnown(type) && type != Object.class)
                || ValueClass.of(type) != null;
    }

    private boolean isComposite(Class<?> type) {
        return !(BeanUtils.isSimpleValueType(type) || isNative(type) || readable.contains(type));
    }

    private static boolean isContainer(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type) || type.isArray();
    }

    private static boolean looksLikeJson(String text) {
        String start = text.stripLeading();
        return start.startsWith("{") || start.startsWith("[");
    }

    /** The node binds such a statement itself, and its errors then show the text as the user wrote it. */
    private static boolean isNative(Statement statement) {
        return (statement.named().isEmpty()
                        ? statement.parameters()
                        : statement.named().values())
                .stream().allMatch(value -> value == null || isNative(value.getClass()));
    }

    /** Returns whether the type has a form that custom converters do not replace. */
    private static boolean isNative(Class<?> type) {
        return switch (ValueType.of(type).kind()) {
            case BASIC, BIG_NUMBER, TIME, TIME_PART, STANDARD_TEXT -> true;
            case JDBC_TIME, OTHER, UNSUPPORTED -> false;
        };
    }

    private static UUID uuid(byte[] bytes) {
        if (bytes.length != UUID_BYTES) {
            throw new IllegalArgumentException("A UUID must have " + UUID_BYTES + " bytes, but has " + bytes.length);
        }
        return JavaValues.read(bytes, UUID.class);
    }
}
