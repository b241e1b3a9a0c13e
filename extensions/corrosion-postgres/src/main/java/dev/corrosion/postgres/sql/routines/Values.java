package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.BYTEA;
import static dev.corrosion.postgres.type.PgType.DATE;
import static dev.corrosion.postgres.type.PgType.FLOAT4;
import static dev.corrosion.postgres.type.PgType.FLOAT8;
import static dev.corrosion.postgres.type.PgType.INT2;
import static dev.corrosion.postgres.type.PgType.INT4;
import static dev.corrosion.postgres.type.PgType.INT8;
import static dev.corrosion.postgres.type.PgType.INTERVAL;
import static dev.corrosion.postgres.type.PgType.JSON;
import static dev.corrosion.postgres.type.PgType.JSONB;
import static dev.corrosion.postgres.type.PgType.NUMERIC;
import static dev.corrosion.postgres.type.PgType.TEXT;
import static dev.corrosion.postgres.type.PgType.TIME;
import static dev.corrosion.postgres.type.PgType.TIMESTAMP;
import static dev.corrosion.postgres.type.PgType.TIMESTAMPTZ;
import static dev.corrosion.postgres.type.PgType.UUID;

import dev.corrosion.memory.Heap;
import dev.corrosion.postgres.type.Interval;
import dev.corrosion.postgres.type.JsonArray;
import dev.corrosion.postgres.type.PgType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the values of SQLite and those with which routines calculate. All forms that applications store are
 * read, and one is written: the digits of a numeric as text, times as their ISO text, instants in UTC, arrays as JSON.
 */
public final class Values {
    /** Types that have functions of their own; the others use those of their {@link Types#base}. */
    static final List<PgType> SCALARS = List.of(
            TEXT,
            BOOL,
            INT2,
            INT4,
            INT8,
            NUMERIC,
            FLOAT4,
            FLOAT8,
            BYTEA,
            DATE,
            TIME,
            TIMESTAMP,
            TIMESTAMPTZ,
            INTERVAL,
            UUID,
            JSONB,
            JSON);

    /** Zero of the binary format. */
    static final LocalDateTime EPOCH = LocalDateTime.of(2000, 1, 1, 0, 0);

    private Values() {}

    /** Reads a literal to a value of SQLite. */
    public static Object parse(PgType type, String text, ZoneId zone) {
        Object value = type.parse(text, zone);
        Object exact = type == NUMERIC ? text.strip().replace("_", "") : value;
        return Types.hasForms(type) || type == PgType.JSONB_ARRAY
                ? Objects.requireNonNull(write(type, read(type, exact)))
                : value;
    }

    /** Returns the text that a client receives for a value of SQLite. */
    static String text(PgType type, Object value, ZoneId zone) {
        return new String(type.encode(value, false, zone), StandardCharsets.UTF_8);
    }

    /** Returns the text that a client receives for a value of Java. */
    static String print(PgType type, Object value, ZoneId zone) {
        return text(type, Objects.requireNonNull(write(type, value)), zone);
    }

    private static ByteBuffer binary(PgType type, Object value) {
        return ByteBuffer.wrap(type.encode(value, true));
    }

    public static Object read(PgType type, Object value) {
        return switch (Types.base(type)) {
            case TEXT, JSON -> value instanceof String ? value : text(TEXT, value, ZoneOffset.UTC);
            case INT2, INT4, INT8 ->
                value instanceof Long ? value : binary(INT8, value).getLong();
            case FLOAT4, FLOAT8 ->
                value instanceof Double ? value : binary(FLOAT8, value).getDouble();
            case BOOL -> binary(type, value).get() != 0;
            case NUMERIC -> Decimals.of(value);
            case BYTEA -> type.encode(value, true);
            case UUID -> text(type, value, ZoneOffset.UTC);
            case DATE -> EPOCH.toLocalDate().plusDays(binary(type, value).getInt());
            case TIME -> LocalTime.ofNanoOfDay(1000 * binary(type, value).getLong());
            case TIMESTAMP -> EPOCH.plus(binary(type, value).getLong(), ChronoUnit.MICROS);
            case TIMESTAMPTZ -> ((LocalDateTime) read(TIMESTAMP, value)).toInstant(ZoneOffset.UTC);
            case INTERVAL -> Interval.parse(value.toString());
            case JSONB -> Json.parse((String) read(JSON, value), true);
            case UNKNOWN, RECORD, VOID -> value;
            default -> {
                List<@Nullable Object> items = new ArrayList<>();
                for (Object item : JsonArray.parse(value.toString())) {
                    items.add(item == null ? null : read(Types.element(type), item));
                }
                yield items;
            }
        };
    }

    /** @throws ArithmeticException if the value does not fit the type */
    static @Nullable Object write(PgType type, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        return switch (Types.base(type)) {
            case BOOL -> value.equals(true) ? 1L : 0L;
            case INT2, INT4, INT8 -> {
                long number = ((Number) value).longValue();
                if (number != wrapped(type, number)) {
                    throw new ArithmeticException();
                }
                yield number;
            }
            case FLOAT4, FLOAT8 -> {
                double real = ((Number) value).doubleValue();
                Errors.refuse(Double.isNaN(real), "the result NaN", "use NULL");
                double rounded = type == FLOAT4 ? (float) real : real;
                Errors.require(
                        rounded == real || (rounded != 0 && Double.isFinite(rounded)), "22003", "real out of range");
                yield rounded;
            }
            case NUMERIC -> Decimals.of(value).toPlainString();
            case DATE, TIMESTAMP, TIMESTAMPTZ -> {
                String text = value.toString();
                Errors.refuse(
                        !Character.isDigit(text.charAt(0)) || text.startsWith("0000"),
                        "a year before 1 or after 9999",
                        "use NULL for an open end");
                yield text;
            }
            case INTERVAL -> ((Interval) value).toIso();
            case JSONB -> Json.text(value);
            case TEXT, JSON, TIME, UUID -> value.toString();
            case BYTEA, UNKNOWN, RECORD, VOID -> value;
            default -> {
                StringJoiner items = new StringJoiner(",", "[", "]");
                for (Object item : (List<?>) value) {
                    items.add(item(Types.element(type), item));
                }
                yield items.toString();
            }
        };
    }

    /** Cuts off the bits that a type of integers does not have. */
    static long wrapped(PgType type, long number) {
        return type == INT2 ? (short) number : type == INT4 ? (int) number : number;
    }

    /** Returns the JSON of an element of an array. */
    static String item(PgType type, @Nullable Object value) {
        Object item = write(type, value);
        Errors.refuse(item instanceof Double real && real.isInfinite(), "infinity in an array", "use NULL");
        return item instanceof String ? Json.text(item) : String.valueOf(item);
    }

    /** Compares values of Java in the order of PostgreSQL, with nulls last. */
    @SuppressWarnings("unchecked")
    public static int compare(PgType type, @Nullable Object first, @Nullable Object second) {
        if (first == null || second == null) {
            return Boolean.compare(first == null, second == null);
        } else if (type == JSONB) {
            return Json.compare(first, second);
        } else if (first instanceof List<?> list) {
            return Arrays.compare(
                    list.toArray(), ((List<?>) second).toArray(), (a, b) -> compare(Types.element(type), a, b));
        }
        return switch (Types.base(type)) {
            case TEXT, BYTEA -> Arrays.compareUnsigned(BYTEA.encode(first, true), BYTEA.encode(second, true));
            case FLOAT4, FLOAT8 -> Double.compare((Double) first + 0.0, (Double) second + 0.0);
            case INTERVAL -> TimeFields.seconds((Interval) first).compareTo(TimeFields.seconds((Interval) second));
            case UNKNOWN -> {
                Errors.require(
                        (first instanceof Number) == (second instanceof Number),
                        "42883",
                        "a number cannot be compared with a text; cast one of the values");
                yield first instanceof Number
                        ? Decimals.of(first).compareTo(Decimals.of(second))
                        : compare(TEXT, first, second);
            }
            default -> ((Comparable<Object>) first).compareTo(second);
        };
    }

    /** Checks the size of a value before it is made. */
    static int sized(long length) {
        Errors.require(
                length <= Heap.maxValueBytes() / 4,
                "54000",
                "a calculated value is too large; the limit grows with the heap (-Xmx)");
        Heap.require(4 * Math.max(length, 0));
        return (int) Math.max(length, 0);
    }
}
