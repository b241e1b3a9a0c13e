package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.DATE;
import static dev.corrosion.postgres.type.PgType.INTERVAL;
import static dev.corrosion.postgres.type.PgType.TIME;
import static dev.corrosion.postgres.type.PgType.TIMESTAMP;
import static dev.corrosion.postgres.type.PgType.TIMESTAMPTZ;

import dev.corrosion.postgres.sql.routines.Routine.Arguments;
import dev.corrosion.postgres.type.Interval;
import dev.corrosion.postgres.type.PgType;
import dev.corrosion.postgres.type.TimeZones;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/** Arithmetic and casts of dates, times and intervals. */
final class TimeFunctions {
    private static final long SECOND = 1_000_000;
    private static final long DAY = 86_400 * SECOND;

    private TimeFunctions() {}

    static void addTo(Routines t) {
        t.sql("now() timestamptz", "replace(strftime('%Y-%m-%dT%H:%M:%fZ','now'),'.000Z','Z')");
        t.java("+(date,int4) date", a -> ((LocalDate) a.get(0)).plusDays(a.whole(1)));
        t.java("+(int4,date) date", a -> ((LocalDate) a.get(1)).plusDays(a.whole(0)));
        t.java("-(date,int4) date", a -> ((LocalDate) a.get(0)).minusDays(a.whole(1)));
        t.java("-(date,date) int4", a -> ChronoUnit.DAYS.between(moment(a, 1), moment(a, 0)));
        t.java("+(date,time) timestamp", a -> ((LocalDate) a.get(0)).atTime((LocalTime) a.get(1)));
        for (PgType type : List.of(DATE, TIME, TIMESTAMP, TIMESTAMPTZ)) {
            String end = type == TIMESTAMPTZ ? ",zone) T" : type == DATE ? ") timestamp" : ") T";
            t.of(type).java("+(T,interval" + end, a -> result(a, plus(moment(a, 0), a.interval(1))));
            t.of(type).java("+(interval,T" + end, a -> result(a, plus(moment(a, 1), a.interval(0))));
            t.of(type)
                    .java(
                            "-(T,interval" + end,
                            a -> result(a, plus(moment(a, 0), a.interval(1).negated())));
            t.of(type).java("::(timestamptz,zone) T", a -> result(a, moment(a, 0)));
            t.of(type).java("::(timestamp" + (type == TIMESTAMPTZ ? end : ") T"), a -> result(a, moment(a, 0)));
            if (type != DATE) {
                t.of(type).java("-(T,T) interval", a -> {
                    long micros = micros(a, 0) - micros(a, 1);
                    return new Interval(0, (int) (micros / DAY), micros % DAY);
                });
                t.of(type).java("$fit(T,int4) T", a -> {
                    long micros = Decimals.round(BigDecimal.valueOf(micros(a, 0)), a.whole(1) - 6)
                            .longValue();
                    Errors.refuse(type == TIME && micros == DAY, "the time 24:00", "keep its fraction");
                    return result(a, at(micros));
                });
            }
            if (type == TIMESTAMP || type == TIMESTAMPTZ) {
                t.of(type).java("::(date" + end, a -> result(a, moment(a, 0)));
                t.of(type).java("date_bin(interval,T,T) T", TimeFunctions::bin);
            }
        }
        t.java(
                "timezone(text,timestamptz) timestamp",
                a -> LocalDateTime.ofInstant((Instant) a.get(1), zone(a.text(0))));
        t.java(
                "timezone(text,timestamp) timestamptz",
                a -> TimeZones.instant((LocalDateTime) a.get(1), zone(a.text(0))));
        t.java("to_timestamp(float8) timestamptz", a -> at(whole(
                        (a.real(0) - (double) Values.EPOCH.toEpochSecond(ZoneOffset.UTC)) * SECOND))
                .toInstant());
        intervals(t.of(INTERVAL));
    }

    private static void intervals(Routines t) {
        t.java("+(T,T) T", a -> a.interval(0).plus(a.interval(1)));
        t.java("-(T,T) T", a -> a.interval(0).plus(a.interval(1).negated()));
        t.java("-(T) T", a -> a.interval(0).negated());
        t.java("*(T,float8) T", a -> scaled(a.interval(0), part -> part * a.real(1)));
        t.java("*(float8,T) T", a -> scaled(a.interval(1), part -> part * a.real(0)));
        t.java("/(T,float8) T", a -> scaled(NumberFunctions.divisible(a).interval(0), part -> part / a.real(1)));
        t.java(
                "$direction(T) int4",
                a -> NumberFunctions.direction(TimeFields.seconds(a.interval(0)).signum()));
    }

    /** Abbreviations and offsets have other meanings here than in SET TIME ZONE. */
    private static ZoneId zone(String name) {
        if (name.equalsIgnoreCase("UTC") || name.equalsIgnoreCase("GMT") || name.equalsIgnoreCase("Z")) {
            return ZoneOffset.UTC;
        }
        Errors.refuse(
                !name.contains("/"), "AT TIME ZONE with an abbreviation or offset", "use a name like Europe/Berlin");
        return TimeZones.named(name);
    }

    /** Returns a date or time in the zone of the routine, which is UTC for one that needs none. */
    static ZonedDateTime moment(Arguments a, int index) {
        Object value = a.get(index);
        if (value instanceof Instant instant) {
            return instant.atZone(a.zone());
        }
        return local(
                value instanceof LocalDate date
                        ? date.atStartOfDay()
                        : value instanceof LocalTime time ? Values.EPOCH.with(time) : (LocalDateTime) value,
                a.zone());
    }

    static ZonedDateTime local(LocalDateTime time, ZoneId zone) {
        return TimeZones.instant(time, zone).atZone(zone);
    }

    /** Returns the part of a time that the result of the routine has. */
    static Object result(Arguments a, ZonedDateTime time) {
        return switch (a.routine().result()) {
            case DATE -> time.toLocalDate();
            case TIME -> time.toLocalTime();
            case TIMESTAMP -> time.toLocalDateTime();
            default -> time.toInstant();
        };
    }

    private static long micros(Arguments a, int index) {
        return ChronoUnit.MICROS.between(Values.EPOCH, moment(a, index));
    }

    private static ZonedDateTime at(long micros) {
        return Values.EPOCH.plus(micros, ChronoUnit.MICROS).atZone(ZoneOffset.UTC);
    }

    /** Months and days are those of the calendar, so that a day may have 23 hours. */
    private static ZonedDateTime plus(ZonedDateTime start, Interval length) {
        ZonedDateTime time = start;
        if (length.months() != 0) {
            time = local(time.toLocalDateTime().plusMonths(length.months()), time.getZone());
        }
        if (length.days() != 0) {
            time = local(time.toLocalDateTime().plusDays(length.days()), time.getZone());
        }
        return time.plus(length.micros(), ChronoUnit.MICROS);
    }

    private static Object bin(Arguments a) {
        Interval length = a.interval(0);
        long size = TimeFields.seconds(length).movePointRight(6).longValueExact();
        Errors.refuse(
                length.months() != 0 || size <= 0, "date_bin with this interval", "use a positive one without months");
        return result(a, at(micros(a, 1) - Math.floorMod(micros(a, 1) - micros(a, 2), size)));
    }

    private static long whole(double number) {
        if (!(Math.abs(number) < 0x1p63)) {
            throw new ArithmeticException();
        }
        return (long) Math.rint(number);
    }

    /** A fraction of a month becomes days, of which it has 30, and a fraction of a day becomes a time. */
    private static Interval scaled(Interval length, DoubleUnaryOperator factor) {
        double months = factor.applyAsDouble(length.months());
        double days = factor.applyAsDouble(length.days());
        double moreDays = Math.rint(months % 1 * 30 * SECOND) / SECOND;
        long rest = whole((days % 1 + moreDays % 1) * 86_400 * SECOND);
        return new Interval(
                Math.toIntExact((long) months),
                Math.toIntExact((long) days + (long) moreDays + rest / DAY),
                whole(factor.applyAsDouble((double) length.micros()) + (double) (rest % DAY)));
    }
}
