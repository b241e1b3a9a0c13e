package dev.corrosion.store.sqlite.routines;

import dev.corrosion.JavaValues;
import dev.corrosion.sql.Decimals;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalUnit;
import java.util.Locale;

/** Calculations with times. Units and fields have the names of Hibernate's {@code TemporalUnit}. */
final class Times {

    private static final int NANO_DIGITS = 9;

    private Times() {}

    private static TemporalUnit unit(String name) {
        return switch (name) {
            case "NANOSECOND", "NATIVE" -> ChronoUnit.NANOS;
            case "QUARTER" -> IsoFields.QUARTER_YEARS;
            default -> ChronoUnit.valueOf(name + "S");
        };
    }

    static Number part(String field, Temporal value) {
        Temporal time = value instanceof LocalDate ? TimeKind.LOCAL.of(value) : value;
        return switch (field) {
            case "YEAR" -> time.get(ChronoField.YEAR);
            case "QUARTER" -> time.get(IsoFields.QUARTER_OF_YEAR);
            case "MONTH" -> time.get(ChronoField.MONTH_OF_YEAR);
            case "WEEK" -> time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case "DAY", "DAY_OF_MONTH" -> time.get(ChronoField.DAY_OF_MONTH);
            case "DAY_OF_YEAR" -> time.get(ChronoField.DAY_OF_YEAR);
            case "DAY_OF_WEEK" -> time.get(ChronoField.DAY_OF_WEEK) % 7 + 1; // from Sunday
            case "HOUR" -> time.get(ChronoField.HOUR_OF_DAY);
            case "MINUTE" -> time.get(ChronoField.MINUTE_OF_HOUR);
            case "SECOND" -> withFraction(time.get(ChronoField.SECOND_OF_MINUTE), time);
            case "EPOCH" ->
                withFraction(
                        time instanceof LocalDateTime local
                                ? local.toEpochSecond(ZoneOffset.UTC)
                                : time.getLong(
                                        time instanceof ZonedDateTime
                                                ? ChronoField.INSTANT_SECONDS
                                                : ChronoField.SECOND_OF_DAY),
                        time);
            case "TIMEZONE_HOUR" -> time.get(ChronoField.OFFSET_SECONDS) / 3600;
            case "TIMEZONE_MINUTE" -> time.get(ChronoField.OFFSET_SECONDS) / 60 % 60;
            default -> throw new IllegalArgumentException("a time has no field " + field);
        };
    }

    private static double withFraction(long seconds, Temporal time) {
        return seconds(Duration.ofSeconds(seconds, time.get(ChronoField.NANO_OF_SECOND)))
                .doubleValue();
    }

    /** Days and longer units keep the time of day, also where the offset changes. */
    static Temporal add(String name, BigDecimal amount, Temporal time) {
        if (name.equals("QUARTER")) { // Java adds years first, and loses a leap day
            return add("MONTH", amount.multiply(BigDecimal.valueOf(3)), time);
        }
        TemporalUnit unit = unit(name);
        if (time instanceof LocalDate && unit.isTimeBased()) {
            return LocalDate.from(add(name, amount, TimeKind.LOCAL.of(time)));
        }
        BigDecimal whole = unit.isTimeBased() ? BigDecimal.ZERO : amount.setScale(0, RoundingMode.DOWN);
        Temporal moved = whole.signum() == 0 ? time : time.plus(whole.longValueExact(), unit);
        Duration rest = ofSeconds(amount.subtract(whole).multiply(seconds(unit.getDuration())));
        return moved instanceof LocalDate date ? date.plusDays(rest.toDays()) : moved.plus(rest);
    }

    /** Counts whole days and longer units, and shorter ones with their fraction. */
    static Object difference(String name, Temporal from, Temporal to) {
        TemporalUnit unit = unit(name);
        TimeKind kind = from instanceof ZonedDateTime || to instanceof ZonedDateTime
                ? TimeKind.INSTANT
                : from instanceof OffsetTime
                        ? TimeKind.OFFSET_TIME
                        : from instanceof LocalTime ? TimeKind.TIME : TimeKind.LOCAL;
        Temporal start = kind.of(from);
        Temporal end = kind.of(to);
        Duration between = Duration.between(start, end);
        if (unit.getDuration().compareTo(ChronoUnit.WEEKS.getDuration()) > 0) {
            long months = between.isNegative() ? -months(end, start) : months(start, end);
            return months / unit.getDuration().dividedBy(ChronoUnit.MONTHS.getDuration());
        }
        if (unit.isDateBased()) {
            return between.dividedBy(unit.getDuration());
        }
        return unit.equals(ChronoUnit.NANOS)
                ? nanos(between)
                : seconds(between).doubleValue() / (double) unit.getDuration().toSeconds();
    }

    /** Java would lose a month that begins late on a 31st and ends early on a 1st. */
    private static long months(Temporal start, Temporal end) {
        long months = end.getLong(ChronoField.PROLEPTIC_MONTH) - start.getLong(ChronoField.PROLEPTIC_MONTH);
        int days = end.get(ChronoField.DAY_OF_MONTH) - start.get(ChronoField.DAY_OF_MONTH);
        return days < 0 || (days == 0 && LocalTime.from(end).isBefore(LocalTime.from(start))) ? months - 1 : months;
    }

    static Temporal truncate(String name, Temporal time) {
        TemporalUnit unit = unit(name);
        if (unit.isTimeBased()) {
            return time instanceof LocalDate
                    ? time
                    : time.minus(
                            time.getLong(ChronoField.NANO_OF_DAY)
                                    % unit.getDuration().toNanos(),
                            ChronoUnit.NANOS);
        }
        LocalDate day = LocalDate.from(time);
        return switch (name) {
            case "YEAR" -> day.withDayOfYear(1);
            case "QUARTER" -> day.with(IsoFields.DAY_OF_QUARTER, 1);
            case "MONTH" -> day.withDayOfMonth(1);
            case "WEEK" -> day.with(DayOfWeek.MONDAY);
            default -> day;
        };
    }

    static String format(String pattern, Temporal time) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH)
                .format(time instanceof LocalDate ? TimeKind.LOCAL.of(time) : time);
    }

    /** Returns a time as SQL writes it. */
    static String text(Temporal time) {
        String day = time.isSupported(ChronoField.EPOCH_DAY) ? LocalDate.from(time) + " " : "";
        String clock = time instanceof LocalDate ? "" : DateTimeFormatter.ISO_LOCAL_TIME.format(time);
        String offset = time.isSupported(ChronoField.OFFSET_SECONDS)
                ? format("xxx", time).replaceFirst(":00$", "")
                : "";
        return (day + clock + offset).strip();
    }

    /** Reads a text of SQL or ISO 8601. Only an instant heeds its offset. */
    static Temporal parse(String text, TimeKind kind) {
        String iso = text.strip().replaceFirst(" ", "T");
        if (iso.indexOf(':') < 0) {
            return LocalDate.parse(iso);
        }
        if (iso.indexOf('T') < 0) {
            return (Temporal) DateTimeFormatter.ISO_TIME.parseBest(iso, OffsetTime::from, LocalTime::from);
        }
        Temporal time = (Temporal) DateTimeFormatter.ISO_DATE_TIME.parseBest(
                iso.replaceFirst("[-+]\\d\\d$", "$0:00"), OffsetDateTime::from, LocalDateTime::from);
        return time instanceof OffsetDateTime zoned && kind.isInstant()
                ? zoned.atZoneSameInstant(ZoneId.systemDefault())
                : time;
    }

    /** Reads a stored duration, or the nanoseconds in which Hibernate calculates. */
    static Duration duration(Object value) {
        return value instanceof Double nanos
                ? ofSeconds(BigDecimal.valueOf(nanos).movePointLeft(NANO_DIGITS))
                : JavaValues.read(value, Duration.class);
    }

    static Object nanos(Duration duration) {
        return Decimals.nearest(seconds(duration).movePointRight(NANO_DIGITS));
    }

    private static BigDecimal seconds(Duration duration) {
        return BigDecimal.valueOf(duration.getSeconds()).add(BigDecimal.valueOf(duration.getNano(), NANO_DIGITS));
    }

    private static Duration ofSeconds(BigDecimal seconds) {
        BigDecimal rounded = seconds.setScale(NANO_DIGITS, RoundingMode.HALF_EVEN);
        BigDecimal whole = rounded.setScale(0, RoundingMode.DOWN);
        return Duration.ofSeconds(
                whole.longValueExact(),
                rounded.subtract(whole).movePointRight(NANO_DIGITS).longValue());
    }
}
