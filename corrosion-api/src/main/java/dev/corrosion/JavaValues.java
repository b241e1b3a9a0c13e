package dev.corrosion;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts SQLite values to Java: the forms written by {@link Statement}, and those of other drivers and frameworks,
 * such as milliseconds since 1970 for dates and times and 16 bytes for a UUID.
 *
 * <p>If only one side has a time zone, the zone of this process is used, as in JDBC. An instant in a text without a
 * zone is read as UTC, as SQLite's own functions write it.
 */
@SuppressWarnings("JavaUtilDate") // some frameworks still use it
public final class JavaValues {

    private static final int UUID_BYTES = 16;
    private static final int DATE_LENGTH = 10;

    /** More digits than a REAL can have; a longer text is no number of SQLite. */
    private static final int MAX_DIGITS = 400;

    private static final Map<Class<?>, Function<Object, ?>> READERS = new HashMap<>();

    static {
        read(Object.class, value -> value);
        read(String.class, JavaValues::text);
        read(
                byte[].class,
                value -> value instanceof byte[] bytes ? bytes : text(value).getBytes(UTF_8));
        read(Boolean.class, JavaValues::flag);
        read(Character.class, JavaValues::character);
        read(Long.class, value -> integer(value).longValueExact());
        read(Integer.class, value -> integer(value).intValueExact());
        read(Short.class, value -> integer(value).shortValueExact());
        read(Byte.class, value -> integer(value).byteValueExact());
        read(Double.class, JavaValues::real);
        read(Float.class, value -> (float) real(value));
        read(BigInteger.class, JavaValues::integer);
        read(BigDecimal.class, JavaValues::decimal);
        read(UUID.class, JavaValues::uuid);
        read(URI.class, value -> URI.create(text(value)));
        read(Locale.class, value -> Locale.forLanguageTag(text(value)));
        read(Currency.class, value -> Currency.getInstance(text(value)));
        readTimes();
    }

    private JavaValues() {}

    private static void readTimes() {
        read(Instant.class, value -> zoned(value).toInstant());
        read(ZonedDateTime.class, JavaValues::zoned);
        read(OffsetDateTime.class, value -> zoned(value).toOffsetDateTime());
        read(LocalDateTime.class, value -> local(value, ZoneId.systemDefault()));
        read(LocalDate.class, value -> local(value, ZoneId.systemDefault()).toLocalDate());
        read(LocalTime.class, value -> timeOfDay(value, ZoneId.systemDefault()));
        read(OffsetTime.class, value -> OffsetTime.parse(text(value)));
        read(Year.class, value -> Year.of(integer(value).intValueExact()));
        read(YearMonth.class, value -> YearMonth.parse(text(value)));
        read(MonthDay.class, value -> MonthDay.parse(text(value)));
        read(Month.class, value -> value instanceof Long n ? Month.of(n.intValue()) : Month.valueOf(text(value)));
        read(
                DayOfWeek.class,
                value -> value instanceof Long n ? DayOfWeek.of(n.intValue()) : DayOfWeek.valueOf(text(value)));
        // Hibernate stores nanoseconds
        read(Duration.class, value -> value instanceof Long n ? Duration.ofNanos(n) : Duration.parse(text(value)));
        read(Period.class, value -> Period.parse(text(value)));
        read(ZoneId.class, value -> ZoneId.of(text(value)));
        read(ZoneOffset.class, value -> ZoneOffset.of(text(value)));
        read(java.sql.Date.class, value -> date(value, null));
        read(Time.class, value -> time(value, null));
        read(Timestamp.class, value -> timestamp(value, null));
        read(Date.class, value -> Date.from(timestamp(value, null).toInstant()));
    }

    private static <T> void read(Class<T> type, Function<Object, T> reader) {
        READERS.put(type, reader);
    }

    /** Returns whether {@link #read} supports the type. */
    public static boolean isKnown(Class<?> type) {
        return READERS.containsKey(boxed(type)) || type.isEnum();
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
            Function<Object, ?> reader = READERS.get(boxed);
            if (reader != null) {
                return (T) reader.apply(stored);
            }
            return stored instanceof Long ordinal
                    ? type.getEnumConstants()[ordinal.intValue()]
                    : (T) Enum.valueOf((Class) type, text(stored));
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

    private static String text(Object value) {
        return value instanceof byte[] bytes ? new String(bytes, UTF_8) : value.toString();
    }

    private static boolean flag(Object value) {
        if (value instanceof Number number) {
            return number.doubleValue() != 0;
        }
        String text = text(value).strip();
        return text.equalsIgnoreCase("true")
                || (!text.equalsIgnoreCase("false") && decimal(text).signum() != 0);
    }

    private static char character(Object value) {
        String text = text(value);
        if (text.length() != 1) {
            throw new IllegalArgumentException("not one character");
        }
        return text.charAt(0);
    }

    private static double real(Object value) {
        return value instanceof Number number ? number.doubleValue() : Double.parseDouble(text(value));
    }

    private static BigDecimal decimal(Object value) {
        return value instanceof Long number
                ? BigDecimal.valueOf(number)
                : value instanceof Double number
                        ? BigDecimal.valueOf(number)
                        : new BigDecimal(text(value).strip());
    }

    /** Truncates fractions like a CAST in SQLite. */
    private static BigInteger integer(Object value) {
        BigDecimal decimal = decimal(value);
        if ((long) decimal.precision() - decimal.scale() > MAX_DIGITS) {
            throw new ArithmeticException("too large");
        }
        return decimal.toBigInteger();
    }

    private static UUID uuid(Object value) {
        if (value instanceof byte[] bytes && bytes.length == UUID_BYTES) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return new UUID(buffer.getLong(), buffer.getLong());
        }
        return UUID.fromString(text(value));
    }

    /** Returns a {@link ZonedDateTime} or {@link LocalDateTime}. */
    private static Object dateTime(Object value) {
        if (value instanceof Number millis) {
            return Instant.ofEpochMilli(millis.longValue()).atZone(ZoneOffset.UTC);
        }
        String text = text(value);
        if (text.length() <= DATE_LENGTH) {
            return LocalDate.parse(text).atStartOfDay();
        }
        String iso = text.charAt(DATE_LENGTH) == ' '
                ? text.substring(0, DATE_LENGTH) + 'T' + text.substring(DATE_LENGTH + 1)
                : text;
        return DateTimeFormatter.ISO_DATE_TIME.parseBest(iso, ZonedDateTime::from, LocalDateTime::from);
    }

    private static ZonedDateTime zoned(Object value) {
        Object found = dateTime(value);
        return found instanceof ZonedDateTime zoned ? zoned : ((LocalDateTime) found).atZone(ZoneOffset.UTC);
    }

    private static LocalDateTime local(Object value, ZoneId zone) {
        Object found = dateTime(value);
        return found instanceof ZonedDateTime zoned
                ? zoned.withZoneSameInstant(zone).toLocalDateTime()
                : (LocalDateTime) found;
    }

    private static LocalTime timeOfDay(Object value, ZoneId zone) {
        String text = text(value);
        return value instanceof Number || (text.length() > DATE_LENGTH && text.charAt(4) == '-')
                ? local(value, zone).toLocalTime()
                : LocalTime.from(DateTimeFormatter.ISO_TIME.parse(text));
    }

    /**
     * Returns a date for JDBC.
     *
     * @param zone zone in which the day begins; null for that of this process
     */
    public static java.sql.Date date(Object value, @Nullable ZoneId zone) {
        if (zone == null) {
            return java.sql.Date.valueOf(local(value, ZoneId.systemDefault()).toLocalDate());
        }
        LocalDate day = local(value, zone).toLocalDate();
        return new java.sql.Date(day.atStartOfDay(zone).toInstant().toEpochMilli());
    }

    /**
     * Returns a time for JDBC.
     *
     * @param zone zone of the time, on the first day of 1970; null for that of this process
     */
    public static Time time(Object value, @Nullable ZoneId zone) {
        ZoneId known = zone == null ? ZoneId.systemDefault() : zone;
        LocalDateTime first = LocalDate.EPOCH.atTime(timeOfDay(value, known));
        return new Time(first.atZone(known).toInstant().toEpochMilli());
    }

    /**
     * Returns a timestamp for JDBC.
     *
     * @param zone zone of a text without one; null for that of this process
     */
    public static Timestamp timestamp(Object value, @Nullable ZoneId zone) {
        Object found = dateTime(value);
        if (found instanceof ZonedDateTime zoned) {
            return Timestamp.from(zoned.toInstant());
        }
        LocalDateTime local = (LocalDateTime) found;
        return zone == null
                ? Timestamp.valueOf(local)
                : Timestamp.from(local.atZone(zone).toInstant());
    }
}
