package dev.corrosion.sql.binding;

import dev.corrosion.Statement;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.ValueClass;
import dev.corrosion.values.internal.TimeForms.Stamp;
import dev.corrosion.values.internal.ValueType;
import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.Array;
import java.sql.Time;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;

/** Takes the Java value of a parameter apart: its wrappers, its elements, and the components of its tuples. */
final class ParameterValues {

    private final ParameterBinder.Conversion custom;
    private final ParameterBinder.Conversion fallback;

    ParameterValues(ParameterBinder.Conversion custom, ParameterBinder.Conversion fallback) {
        this.custom = custom;
        this.fallback = fallback;
    }

    static boolean isSimple(@Nullable Object value) {
        return value == null
                || value instanceof String
                || value instanceof Long
                || value instanceof Integer
                || value instanceof byte[]
                || value instanceof Boolean
                || (value instanceof Double real && !real.isNaN());
    }

    static boolean isStandard(@Nullable Object value) {
        return value == null || ValueType.of(value.getClass()).kind() != ValueType.Kind.UNSUPPORTED;
    }

    /** Returns whether the SQL for a {@link #plain} value depends on its {@link Place}. */
    static boolean needsPlace(@Nullable Object value) {
        return value != null && (StoredForms.dependOnUse(value) || elements(value) != null);
    }

    /** Returns the value after a custom conversion and without wrappers. Older types for instants become {@link Instant} or {@link Stamp}. */
    @SuppressWarnings("JavaUtilDate") // required by JDBC
    @Nullable Object plain(@Nullable Object given) {
        Object value = given == null || isSimple(given) || given instanceof Stamp ? given : custom.apply(given);
        if (value == null || isSimple(value)) {
            return value;
        } else if (value instanceof Optional<?> optional) {
            return plain(optional.orElse(null));
        } else if (value instanceof OptionalInt optional) {
            return optional.isPresent() ? optional.getAsInt() : null;
        } else if (value instanceof OptionalLong optional) {
            return optional.isPresent() ? optional.getAsLong() : null;
        } else if (value instanceof OptionalDouble optional) {
            return optional.isPresent() ? optional.getAsDouble() : null;
        } else if (value instanceof Calendar calendar) {
            return calendar.toInstant();
        } else if (value instanceof Time) {
            return LocalTime.parse(String.valueOf(SqlValues.stored(value)));
        } else if (value instanceof java.sql.Date day) {
            return day.toLocalDate();
        } else if (value instanceof Date date) {
            return new Stamp(date.toInstant());
        }
        ValueClass valueClass = ValueClass.of(value.getClass());
        return valueClass == null ? value : plain(valueClass.unwrap(value));
    }

    @Nullable Object snapshot(@Nullable Object given) {
        Object value = plain(given);
        if (value == null || isSimple(value) || StoredForms.dependOnUse(value)) {
            return value;
        }
        if (value instanceof Collection<?> collection) {
            return new ArrayList<>(collection);
        }
        if (value.getClass().isArray()) {
            Object copy = Array.newInstance(value.getClass().getComponentType(), Array.getLength(value));
            System.arraycopy(value, 0, copy, 0, Array.getLength(value));
            return copy;
        }
        return stored(value);
    }

    /** Returns the SQLite value of a {@link #plain} one. */
    @Nullable Object stored(@Nullable Object value) {
        if (value instanceof Stamp) {
            return value.toString();
        }
        if (value == null || isStandard(value)) {
            return SqlValues.stored(value);
        }
        if (isSource(value)) {
            throw new IllegalArgumentException("a " + value.getClass().getName()
                    + " is not a value; pass what it provides, for example within flatMap, or as a List");
        }
        return fallback.apply(value);
    }

    /** Returns whether the object only leads to a value. As JSON or text, it would be stored or compared without an error. */
    private static boolean isSource(Object value) {
        String type = value.getClass().getName();
        return value instanceof Publisher
                || value instanceof Flow.Publisher
                || value instanceof Future
                || value instanceof CompletionStage
                || value instanceof BaseStream
                || value instanceof InputStream
                || value instanceof Reader
                || value instanceof Statement
                || value.getClass().isSynthetic()
                || Stream.of(
                                "org.springframework.jdbc.",
                                "org.springframework.r2dbc.",
                                "io.r2dbc.",
                                "io.reactivex.",
                                "kotlinx.coroutines.")
                        .anyMatch(type::startsWith);
    }

    /** Returns the elements of a collection or an array; null for a single value. */
    static @Nullable List<@Nullable Object> elements(@Nullable Object value) {
        if (value == null || isStandard(value) || value instanceof char[]) {
            return null;
        }
        if (value instanceof Collection<?> collection) {
            return new ArrayList<>(collection);
        }
        if (value.getClass().isArray()) {
            List<@Nullable Object> elements = new ArrayList<>();
            for (int i = 0; i < Array.getLength(value); i++) {
                elements.add(Array.get(value, i));
            }
            return elements;
        }
        // Some of these are single values, such as a JSON text node, whose iterator is empty.
        if (value instanceof Iterable || value instanceof Iterator) {
            throw new IllegalArgumentException("IN takes a Collection or an array, but got a "
                    + value.getClass().getName() + "; copy its elements to a List");
        }
        return null;
    }

    /** Returns the components of one element for {@code (a, b) IN (?)}. */
    static List<@Nullable Object> tuple(@Nullable Object value, int width) {
        List<@Nullable Object> components =
                value instanceof Record record ? NamedValues.components(record) : elements(value);
        if (components == null || components.size() != width) {
            throw new IllegalArgumentException("IN compares " + width
                    + " columns, so it needs a list of arrays, lists or" + " records with " + width
                    + " values each, but an element has " + (components == null ? 1 : components.size()));
        }
        return components;
    }
}
