package dev.corrosion;

import dev.corrosion.values.internal.Readers;
import dev.corrosion.values.internal.ValueType;
import java.time.DateTimeException;
import java.util.function.Function;

/**
 * Converts SQLite values to Java: the forms written by {@link Statement}, and those of other drivers and frameworks,
 * such as milliseconds since 1970 for dates and times and 16 bytes for a UUID.
 *
 * <p>If only one side has a time zone, the zone of this process is used, as in JDBC. An instant in a text without a
 * zone is read as UTC, as SQLite's own functions write it.
 */
@Internal
public final class JavaValues {

    private JavaValues() {}

    /** Returns whether {@link #read} supports the type. */
    public static boolean isKnown(Class<?> type) {
        return ValueType.readerOf(boxed(type)) != null || type.isEnum();
    }

    /**
     * Converts a value.
     *
     * @param stored value as in {@link Row} or from JDBC, not null
     * @param type a supported type, see {@link #isKnown}
     * @throws IllegalArgumentException if the value does not fit the type; the message says why
     */
    public static <T> T read(Object stored, Class<T> type) {
        return convert(stored instanceof Integer number ? Long.valueOf(number) : stored, type);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // each reader returns the type for which it is registered
    private static <T> T convert(Object stored, Class<T> type) {
        Class<?> boxed = boxed(type);
        try {
            Function<Object, ?> reader = ValueType.readerOf(boxed);
            if (reader != null) {
                return (T) reader.apply(stored);
            }
            return stored instanceof Long ordinal
                    ? type.getEnumConstants()[ordinal.intValue()]
                    : (T) Enum.valueOf((Class) type, Readers.text(stored));
        } catch (DateTimeException | ArithmeticException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException(describe(stored) + " is no " + boxed.getSimpleName(), e);
        }
    }

    private static String describe(Object stored) {
        return stored instanceof byte[] bytes
                ? "a BLOB of " + bytes.length + " bytes"
                : stored instanceof String text ? "the text '" + text + "'" : "the number " + stored;
    }

    private static Class<?> boxed(Class<?> type) {
        return type.isPrimitive()
                ? java.lang.invoke.MethodType.methodType(type).wrap().returnType()
                : type;
    }
}
