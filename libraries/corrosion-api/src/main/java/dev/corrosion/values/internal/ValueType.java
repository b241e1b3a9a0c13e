package dev.corrosion.values.internal;

import static dev.corrosion.values.internal.Readers.integer;
import static dev.corrosion.values.internal.Readers.local;
import static dev.corrosion.values.internal.Readers.text;
import static dev.corrosion.values.internal.Readers.zoned;

import dev.corrosion.ActorId;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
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
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Calendar;
import java.util.Currency;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Row of the table of Java types. Statements, JDBC, the template, Spring Data, JPA and jOOQ all use this table, so that
 * each type has one form in the database.
 *
 * @param writer converts to {@link Long}, {@link Double}, {@link String} or {@code byte[]}
 * @param reader converts from these; null if the table cannot read the type
 */
public record ValueType(
        Class<?> type,
        Kind kind,
        Function<Object, Object> writer,
        @Nullable Function<Object, ?> reader) {

    /** Group of types that frameworks treat alike. */
    public enum Kind {
        /** Texts, bytes, numbers, enums and others for which frameworks need no help. */
        BASIC,
        /** Numbers of any size. */
        BIG_NUMBER,
        /** Dates and times of {@code java.time}. */
        TIME,
        /** Other temporal values, such as a month or an offset. */
        TIME_PART,
        /** Values whose standard text frameworks would replace by a form of their own. */
        STANDARD_TEXT,
        /** {@link Date} and its subclasses. */
        JDBC_TIME,
        /** Values whose form an application may replace with a converter. */
        OTHER,
        /** All types that are not in the table. */
        UNSUPPORTED
    }

    /** A class without a row of its own is written by the first row of a supertype. */
    private static final List<ValueType> TABLE = List.of(
            row(String.class, Kind.BASIC, text -> text, Readers::text),
            row(byte[].class, Kind.BASIC, bytes -> bytes, Readers::bytes),
            row(Boolean.class, Kind.BASIC, flag -> flag ? 1L : 0L, Readers::flag),
            row(Long.class, Kind.BASIC, number -> number, value -> integer(value)
                    .longValueExact()),
            row(Integer.class, Kind.BASIC, Number::longValue, value -> integer(value)
                    .intValueExact()),
            row(Short.class, Kind.BASIC, Number::longValue, value -> integer(value)
                    .shortValueExact()),
            row(Byte.class, Kind.BASIC, Number::longValue, value -> integer(value)
                    .byteValueExact()),
            row(Double.class, Kind.BASIC, Writers::real, Readers::real),
            row(Float.class, Kind.BASIC, Writers::real, value -> (float) Readers.real(value)),
            row(Enum.class, Kind.BASIC, constant -> constant.name(), null),
            row(AtomicInteger.class, Kind.BASIC, Number::longValue, null),
            row(AtomicLong.class, Kind.BASIC, Number::longValue, null),
            row(LongAdder.class, Kind.BASIC, Number::longValue, null),
            row(BigInteger.class, Kind.BIG_NUMBER, Writers::integer, Readers::integer),
            row(BigDecimal.class, Kind.BIG_NUMBER, Writers::nearest, Readers::decimal),
            row(Number.class, Kind.BASIC, Writers::real, null),
            asText(Instant.class, Kind.TIME, Readers::instant),
            asText(ZonedDateTime.class, Kind.TIME, Readers::zoned),
            asText(OffsetDateTime.class, Kind.TIME, value -> zoned(value).toOffsetDateTime()),
            asText(LocalDateTime.class, Kind.TIME, value -> local(value, ZoneId.systemDefault())),
            asText(LocalDate.class, Kind.TIME, value -> local(value, ZoneId.systemDefault())
                    .toLocalDate()),
            asText(LocalTime.class, Kind.TIME, value -> Readers.timeOfDay(value, ZoneId.systemDefault())),
            asText(OffsetTime.class, Kind.TIME, value -> OffsetTime.parse(text(value))),
            asText(Year.class, Kind.TIME, value -> Year.of(integer(value).intValueExact())),
            asText(YearMonth.class, Kind.TIME, value -> YearMonth.parse(text(value))),
            asText(MonthDay.class, Kind.TIME, value -> MonthDay.parse(text(value))),
            asText(Month.class, Kind.TIME_PART, Readers::month),
            asText(DayOfWeek.class, Kind.TIME_PART, Readers::dayOfWeek),
            asText(ZoneOffset.class, Kind.TIME_PART, value -> ZoneOffset.of(text(value))),
            asText(Duration.class, Kind.STANDARD_TEXT, Readers::duration),
            asText(Period.class, Kind.STANDARD_TEXT, value -> Period.parse(text(value))),
            asText(ZoneId.class, Kind.STANDARD_TEXT, value -> ZoneId.of(text(value))),
            asText(UUID.class, Kind.STANDARD_TEXT, Readers::uuid),
            row(java.sql.Date.class, Kind.JDBC_TIME, Writers::day, value -> Readers.date(value, null)),
            row(Time.class, Kind.JDBC_TIME, Writers::time, value -> Readers.time(value, null)),
            row(Timestamp.class, Kind.JDBC_TIME, Writers::instant, value -> Readers.timestamp(value, null)),
            row(Date.class, Kind.JDBC_TIME, Writers::instant, Readers::utilDate),
            row(
                    Calendar.class,
                    Kind.OTHER,
                    calendar -> calendar.toInstant().toString(),
                    value -> GregorianCalendar.from(zoned(value))),
            row(Locale.class, Kind.OTHER, Locale::toLanguageTag, value -> Locale.forLanguageTag(text(value))),
            row(TimeZone.class, Kind.OTHER, TimeZone::getID, Readers::timeZone),
            row(Charset.class, Kind.OTHER, Charset::name, value -> Charset.forName(Readers.unquoted(value))),
            asText(Character.class, Kind.OTHER, Readers::character),
            asText(ActorId.class, Kind.OTHER, value -> new ActorId(Readers.uuid(value))),
            asText(Currency.class, Kind.OTHER, value -> Currency.getInstance(text(value))),
            asText(URI.class, Kind.OTHER, value -> URI.create(text(value))),
            asText(URL.class, Kind.OTHER, null),
            asText(TemporalAccessor.class, Kind.TIME_PART, null),
            asText(TemporalAmount.class, Kind.BASIC, null),
            asText(Path.class, Kind.OTHER, value -> Path.of(text(value))),
            asText(CharSequence.class, Kind.OTHER, null));

    private static final ValueType ANY = row(Object.class, Kind.UNSUPPORTED, Writers::unsupported, value -> value);

    private static final Map<Class<?>, ValueType> BY_CLASS =
            TABLE.stream().collect(Collectors.toMap(ValueType::type, row -> row));

    private static <T> ValueType row(
            Class<T> type, Kind kind, Function<T, Object> writer, @Nullable Function<Object, T> reader) {
        return new ValueType(type, kind, value -> writer.apply(type.cast(value)), reader);
    }

    private static <T> ValueType asText(Class<T> type, Kind kind, @Nullable Function<Object, T> reader) {
        return new ValueType(type, kind, Object::toString, reader);
    }

    /** Returns the row by which values of a class are written. */
    public static ValueType of(Class<?> type) {
        ValueType own = BY_CLASS.get(type);
        if (own != null) {
            return own;
        }
        for (ValueType row : TABLE) {
            if (row.type.isAssignableFrom(type)) {
                return row;
            }
        }
        return ANY;
    }

    /** Returns the reader of exactly this class, or null if there is none. */
    public static @Nullable Function<Object, ?> readerOf(Class<?> type) {
        ValueType row = of(type);
        return row.type == type ? row.reader : null;
    }

    /** Returns the types that JPA and Spring Data must exchange with the DataSource unchanged. */
    public static List<Class<?>> directTypes() {
        return TABLE.stream()
                .filter(row -> row.kind == Kind.TIME || row.kind == Kind.STANDARD_TEXT)
                .<Class<?>>map(ValueType::type)
                .toList();
    }
}
