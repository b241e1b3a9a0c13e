package dev.corrosion.values.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Date;
import java.util.TimeZone;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Conversions from the values of SQLite, as {@link dev.corrosion.JavaValues} describes them. */
@SuppressWarnings("JavaUtilDate") // some frameworks still use it
public final class Readers {

    private static final int UUID_BYTES = 16;
    private static final int DATE_LENGTH = 10;

    /** More digits than a REAL can have; a longer text is no number of SQLite. */
    private static final int MAX_DIGITS = 400;

    private Readers() {}

    public static String text(Object value) {
        return value instanceof byte[] bytes ? new String(bytes, UTF_8) : value.toString();
    }

    /** Also reads a name that older nodes store as a JSON string. */
    static String unquoted(Object value) {
        return text(value).replace("\"", "");
    }

    static TimeZone timeZone(Object value) {
        String id = unquoted(value);
        TimeZone zone = TimeZone.getTimeZone(id); // GMT if the ID is unknown, which ZoneId refuses
        return zone.getID().equals(id) ? zone : TimeZone.getTimeZone(ZoneId.of(id));
    }

    static byte[] bytes(Object value) {
        return value instanceof byte[] bytes ? bytes : text(value).getBytes(UTF_8);
    }

    static boolean flag(Object value) {
        if (value instanceof Number number) {
            return number.doubleValue() != 0;
        }
        String text = text(value).strip();
        return text.equalsIgnoreCase("true")
                || (!text.equalsIgnoreCase("false") && decimal(text).signum() != 0);
    }

    static char character(Object value) {
        String text = text(value);
        if (text.length() != 1) {
            throw new IllegalArgumentException("not one character");
        }
        return text.charAt(0);
    }

    static double real(Object value) {
        return value instanceof Number number ? number.doubleValue() : Double.parseDouble(text(value));
    }

    static BigDecimal decimal(Object value) {
        return value instanceof Long number
                ? BigDecimal.valueOf(number)
                : value instanceof Double number
                        ? BigDecimal.valueOf(number)
                        : new BigDecimal(text(value).strip());
    }

    /** Truncates fractions like a CAST in SQLite. */
    static BigInteger integer(Object value) {
        BigDecimal decimal = decimal(value);
        if ((long) decimal.precision() - decimal.scale() > MAX_DIGITS) {
            throw new ArithmeticException("too large");
        }
        return decimal.toBigInteger();
    }

    static UUID uuid(Object value) {
        if (value instanceof byte[] bytes && bytes.length == UUID_BYTES) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return new UUID(buffer.getLong(), buffer.getLong());
        }
        return UUID.fromString(text(value));
    }

    static Month month(Object value) {
        return value instanceof Long n ? Month.of(n.intValue()) : Month.valueOf(text(value));
    }

    static DayOfWeek dayOfWeek(Object value) {
        return value instanceof Long n ? DayOfWeek.of(n.intValue()) : DayOfWeek.valueOf(text(value));
    }

    /** Also reads nanoseconds, which Hibernate stores. */
    static Duration duration(Object value) {
        return value instanceof Long nanos ? Duration.ofNanos(nanos) : Duration.parse(text(value));
    }

    static Date utilDate(Object value) {
        return Date.from(timestamp(value, null).toInstant());
    }

    /** Returns a {@link ZonedDateTime} or {@link LocalDateTime}. */
    static Object dateTime(Object value) {
        if (value instanceof Number millis) {
            return Instant.ofEpochMilli(millis.longValue()).atZone(ZoneOffset.UTC);
        }
        String text = TimeForms.iso(text(value));
        if (text.length() <= DATE_LENGTH || TimeForms.isDay(text)) {
            return LocalDate.parse(text).atStartOfDay();
        }
        Instant outermost = TimeForms.outermost(text);
        if (outermost != null) { // as of OffsetDateTime.MAX, which has no date in UTC
            return outermost.atZone(outermost.isAfter(Instant.EPOCH) ? ZoneOffset.MIN : ZoneOffset.MAX);
        }
        Object usual = TimeForms.quickly(text);
        if (usual != null) {
            return usual;
        }
        String iso = text.charAt(DATE_LENGTH) == ' '
                ? text.substring(0, DATE_LENGTH) + 'T' + text.substring(DATE_LENGTH + 1)
                : text;
        return DateTimeFormatter.ISO_DATE_TIME.parseBest(iso, ZonedDateTime::from, LocalDateTime::from);
    }

    static Instant instant(Object value) {
        Instant outermost = value instanceof String text ? TimeForms.outermost(text) : null;
        return outermost == null ? zoned(value).toInstant() : outermost;
    }

    static ZonedDateTime zoned(Object value) {
        Object found = dateTime(value);
        return found instanceof ZonedDateTime zoned ? zoned : ((LocalDateTime) found).atZone(ZoneOffset.UTC);
    }

    static LocalDateTime local(Object value, ZoneId zone) {
        Object found = dateTime(value);
        return found instanceof ZonedDateTime zoned
                ? zoned.withZoneSameInstant(zone).toLocalDateTime()
                : (LocalDateTime) found;
    }

    static LocalTime timeOfDay(Object value, ZoneId zone) {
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
