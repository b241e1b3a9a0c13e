package dev.corrosion.http.template;

import dev.corrosion.ActorId;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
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
import java.util.Calendar;
import java.util.Currency;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullUnmarked;

/**
 * A Java type for {@link TemplateOracleTests}.
 *
 * @param column the column of the node's table, which is named after its affinity
 * @param forH2 converts a value for H2, which has no type for some of them
 * @param refusesRanges whether its stored form has another order than its values
 */
@NullUnmarked
@SuppressWarnings("JavaUtilDate")
record OracleType(
        Class<?> type,
        String column,
        String h2Type,
        Function<Random, Object> values,
        UnaryOperator<Object> forH2,
        boolean refusesRanges) {

    private static final String INSTANT = "TIMESTAMP(9) WITH TIME ZONE";

    /** Has a component of each type. */
    @SuppressWarnings("ArrayRecordComponent")
    record Values(
            String aString,
            Boolean aBoolean,
            Byte aByte,
            Short aShort,
            Integer aInteger,
            Long aLong,
            Float aFloat,
            Double aDouble,
            BigInteger aBigInteger,
            BigDecimal aBigDecimal,
            byte[] aBytes,
            UUID aUuid,
            Character aCharacter,
            Instant aInstant,
            Timestamp aTimestamp,
            java.util.Date aDate,
            Calendar aCalendar,
            java.sql.Date aSqlDate,
            Time aTime,
            LocalDate aLocalDate,
            LocalTime aLocalTime,
            LocalDateTime aLocalDateTime,
            OffsetDateTime aOffsetDateTime,
            ZonedDateTime aZonedDateTime,
            OffsetTime aOffsetTime,
            Duration aDuration,
            Period aPeriod,
            Year aYear,
            YearMonth aYearMonth,
            MonthDay aMonthDay,
            Month aMonth,
            DayOfWeek aDayOfWeek,
            TimeUnit aTimeUnit,
            ZoneId aZoneId,
            ZoneOffset aZoneOffset,
            TimeZone aTimeZone,
            Charset aCharset,
            Locale aLocale,
            Currency aCurrency,
            URI aUri,
            Path aPath,
            ActorId aActorId) {}

    static List<OracleType> all() {
        return List.of(
                of(
                        String.class,
                        "text",
                        "VARCHAR",
                        r -> pick(r, "", "a", "ab", "it's", "[1]", "\"a\"", "1", "01", "?", "é")),
                of(Boolean.class, "numeric", "BOOLEAN", Random::nextBoolean),
                of(Byte.class, "integer", "TINYINT", r -> (byte) r.nextInt()),
                of(Short.class, "integer", "SMALLINT", r -> (short) r.nextInt()),
                of(Integer.class, "integer", "INTEGER", r -> r.nextInt() >> r.nextInt(32)),
                of(Long.class, "integer", "BIGINT", r -> r.nextLong() >> r.nextInt(64)),
                of(Float.class, "real", "REAL", r -> r.nextInt(1000) / 10f),
                of(Double.class, "real", "DOUBLE PRECISION", Random::nextGaussian),
                of(BigInteger.class, "integer", "NUMERIC(30)", r -> BigInteger.valueOf(r.nextLong())),
                of(BigDecimal.class, "text", "NUMERIC(30, 2)", OracleType::decimal),
                of(BigDecimal.class, "numeric", "NUMERIC(30, 2)", OracleType::decimal),
                of(BigDecimal.class, "real", "NUMERIC(30, 2)", OracleType::decimal),
                of(byte[].class, "blob", "VARBINARY", r -> BigInteger.valueOf(r.nextInt(99_999))
                        .toByteArray()),
                of(UUID.class, "text", "UUID", r -> new UUID(r.nextLong(), r.nextLong())),
                of(Instant.class, "text", INSTANT, OracleType::instant),
                of(Instant.class, "numeric", INSTANT, OracleType::instant),
                of(Timestamp.class, "text", INSTANT, r -> Timestamp.from(instant(r))),
                of(java.util.Date.class, "text", INSTANT, r -> java.util.Date.from(instant(r))),
                of(
                        Calendar.class,
                        "text",
                        INSTANT,
                        r -> GregorianCalendar.from(instant(r).atZone(ZoneOffset.UTC))),
                of(java.sql.Date.class, "numeric", "DATE", r -> java.sql.Date.valueOf(day(r))),
                of(Time.class, "text", "TIME", r -> Time.valueOf(offset(r).toLocalTime())),
                of(LocalDate.class, "numeric", "DATE", OracleType::day),
                of(LocalTime.class, "text", "TIME(9)", r -> LocalTime.ofInstant(instant(r), ZoneOffset.UTC)),
                of(
                        LocalDateTime.class,
                        "text",
                        "TIMESTAMP(9)",
                        r -> LocalDateTime.ofInstant(instant(r), ZoneOffset.UTC)),
                of(OffsetDateTime.class, "text", INSTANT, OracleType::offset),
                of(ZonedDateTime.class, "text", INSTANT, r -> instant(r).atZone(zone(r))),
                of(OffsetTime.class, "text", "TIME(9) WITH TIME ZONE", r -> offset(r)
                        .plusHours(12) // H2 tells a time in UTC from the same one on the next day
                        .toOffsetTime()),
                of(Duration.class, "text", "INTERVAL SECOND(9, 9)", r -> Duration.ofMillis(1L << r.nextInt(26))),
                of(Period.class, "text", "INTERVAL MONTH", r -> Period.ofMonths(1 + r.nextInt(20)))
                        .withoutRanges(),
                of(Year.class, "integer", "INTEGER", r -> Year.from(day(r))).inH2(year -> ((Year) year).getValue()),
                of(Month.class, "text", "INTEGER", r -> day(r).getMonth())
                        .inH2(month -> ((Month) month).getValue())
                        .withoutRanges(),
                of(DayOfWeek.class, "text", "INTEGER", r -> day(r).getDayOfWeek())
                        .inH2(day -> ((DayOfWeek) day).getValue())
                        .withoutRanges(),
                text(Character.class, r -> pick(r, 'a', ' ', '1', '"', '[')),
                text(YearMonth.class, r -> YearMonth.from(day(r))),
                text(MonthDay.class, r -> MonthDay.from(day(r))),
                text(TimeUnit.class, r -> pick(r, TimeUnit.values())),
                text(ZoneId.class, OracleType::zone),
                text(ZoneOffset.class, r -> offset(r).getOffset()),
                text(TimeZone.class, r -> TimeZone.getTimeZone(zone(r))).inH2(zone -> ((TimeZone) zone).getID()),
                text(Charset.class, r -> Charset.forName(pick(r, "UTF-8", "UTF-16", "ISO-8859-1"))),
                text(Locale.class, r -> Locale.forLanguageTag(pick(r, "de", "fr-CA", "zh-Hant-TW", "und")))
                        .inH2(locale -> ((Locale) locale).toLanguageTag()),
                text(Currency.class, r -> Currency.getInstance(pick(r, "EUR", "JPY", "USD"))),
                text(URI.class, r -> URI.create("urn:item:" + r.nextInt(20))),
                text(Path.class, r -> Path.of("item" + r.nextInt(20))),
                text(ActorId.class, r -> new ActorId(new UUID(r.nextLong(), 1))));
    }

    private static OracleType of(Class<?> type, String affinity, String h2Type, Function<Random, Object> values) {
        return new OracleType(type, "v_" + affinity, h2Type, values, value -> value, false);
    }

    private static OracleType text(Class<?> type, Function<Random, Object> values) {
        return of(type, "text", "VARCHAR", values).inH2(Object::toString);
    }

    /** Returns whether some SQL has no range or maximum that is refused with this type. */
    boolean takes(String sql) {
        return !refusesRanges || !sql.replace("<>", "!=").matches(".*([<>]|BETWEEN|max\\().*");
    }

    private OracleType inH2(UnaryOperator<Object> conversion) {
        return new OracleType(type, column, h2Type, values, conversion, refusesRanges);
    }

    private OracleType withoutRanges() {
        return new OracleType(type, column, h2Type, values, forH2, true);
    }

    @SafeVarargs
    private static <T> T pick(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static BigDecimal decimal(Random random) {
        return BigDecimal.valueOf((random.nextInt() >> random.nextInt(32)) * pick(random, 1L, 10L, 100L), 2);
    }

    /** Returns instants that are close to each other, with fractions of each length. */
    private static Instant instant(Random random) {
        return Instant.parse("2026-03-01T00:00:00Z")
                .plusSeconds(pick(random, -1, 0, 0, 0, 10))
                .plusNanos(pick(random, 0, 0, 1, 500_000_000, 500_100_000, 500_100_200, 999_999_999));
    }

    private static OffsetDateTime offset(Random random) {
        return instant(random).atOffset(ZoneOffset.ofHours(pick(random, 0, 2, -5)));
    }

    private static LocalDate day(Random random) {
        return LocalDate.ofEpochDay(random.nextInt(30_000));
    }

    private static ZoneId zone(Random random) {
        return ZoneId.of(pick(random, "UTC", "Europe/Paris", "America/Lima", "+05:30"));
    }

    @Override
    public String toString() {
        return type.getName() + " in " + column;
    }
}
