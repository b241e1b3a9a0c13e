package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.DATE;
import static dev.corrosion.postgres.type.PgType.INTERVAL;
import static dev.corrosion.postgres.type.PgType.TIME;
import static dev.corrosion.postgres.type.PgType.TIMESTAMP;
import static dev.corrosion.postgres.type.PgType.TIMESTAMPTZ;

import dev.corrosion.postgres.sql.routines.Routine.Arguments;
import dev.corrosion.postgres.type.Interval;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Functions about the fields of times: extract, date_trunc and to_char. */
final class TimeFields {
    private static final Pattern FORMAT = Pattern.compile(
            "\"[^\"\\\\]*\"|YYYY|IYYY|HH24|HH12|DDD|SSSS|MM|DD|HH|MI|SS|IW|ID(?!D)|AM|PM|MS|US|T[HhMZ]|[\\w\"\\\\]");

    private TimeFields() {}

    static void addTo(Routines table) {
        for (PgType type : List.of(TIMESTAMPTZ, TIMESTAMP, DATE, TIME, INTERVAL)) {
            Routines t = table.of(type);
            String end = type == TIMESTAMPTZ ? ",zone)" : ")";
            t.java("extract(text,T" + end + " numeric", a -> extract(type, a));
            t.java(
                    "date_part(text,T" + end + " float8",
                    a -> Double.valueOf(
                            extract(type == DATE ? TIMESTAMP : type, a).toString()));
            if (type == TIMESTAMP || type == TIMESTAMPTZ) {
                t.java(
                        "date_trunc(text,T" + end + " T",
                        a -> TimeFunctions.result(a, truncated(unit(a), TimeFunctions.moment(a, 1))));
                t.java("to_char(T,text" + end + " text", TimeFields::format);
            }
        }
        table.java("to_char(time,text) text", TimeFields::format);
    }

    /** Returns the length as PostgreSQL compares it, with months of 30 days. */
    static BigDecimal seconds(Interval length) {
        return BigDecimal.valueOf(length.micros(), 6)
                .add(BigDecimal.valueOf((30L * length.months() + length.days()) * 86_400));
    }

    private static String unit(Arguments a) {
        String unit = a.text(0).toLowerCase(Locale.ROOT);
        return unit.endsWith("s") ? unit.substring(0, unit.length() - 1) : unit;
    }

    private static PgException unknown(String unit) {
        return Errors.unsupported("the unit \"" + unit + "\" for this type", "use another one");
    }

    private static Number extract(PgType type, Arguments a) {
        String unit = unit(a);
        if (type == INTERVAL) {
            Interval length = a.interval(1);
            int years = length.months() / 12;
            return switch (unit) {
                case "epoch" ->
                    seconds(length).add(BigDecimal.valueOf(years * 453_600L)); // a year has 365.25 days here
                case "year" -> years;
                case "month" -> length.months() % 12;
                case "day" -> length.days();
                default -> ofClock(unit, length.micros());
            };
        }
        ZonedDateTime time = TimeFunctions.moment(a, 1);
        long micros = time.toLocalTime().toNanoOfDay() / 1000;
        int offset = time.getOffset().getTotalSeconds();
        if (type == TIME) {
            return ofClock(unit, micros);
        } else if (unit.startsWith("timezone") && type != TIMESTAMPTZ) {
            throw unknown(unit);
        }
        return switch (unit) {
            case "epoch" ->
                BigDecimal.valueOf(time.toEpochSecond())
                        .add(BigDecimal.valueOf(micros % 1_000_000, type == DATE ? 0 : 6));
            case "decade" -> time.getYear() / 10;
            case "year" -> time.getYear();
            case "isoyear" -> time.get(IsoFields.WEEK_BASED_YEAR);
            case "quarter" -> time.get(IsoFields.QUARTER_OF_YEAR);
            case "month" -> time.getMonthValue();
            case "week" -> time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case "day" -> time.getDayOfMonth();
            case "doy" -> time.getDayOfYear();
            case "dow" -> time.getDayOfWeek().getValue() % 7;
            case "isodow" -> time.getDayOfWeek().getValue();
            case "timezone" -> offset;
            case "timezone_hour" -> offset / 3600;
            case "timezone_minute" -> offset / 60 % 60;
            default -> {
                if (type == DATE) {
                    throw unknown(unit);
                }
                yield ofClock(unit, micros);
            }
        };
    }

    private static Number ofClock(String unit, long micros) {
        long minute = 60_000_000;
        return switch (unit) {
            case "epoch" -> BigDecimal.valueOf(micros, 6);
            case "hour" -> micros / minute / 60;
            case "minute" -> micros / minute % 60;
            case "second" -> BigDecimal.valueOf(micros % minute, 6);
            case "millisecond" -> BigDecimal.valueOf(micros % minute, 3);
            case "microsecond" -> micros % minute;
            default -> throw unknown(unit);
        };
    }

    /** Units below a day keep the offset of the time. */
    private static ZonedDateTime truncated(String unit, ZonedDateTime time) {
        LocalDateTime day = time.toLocalDate().atStartOfDay();
        return switch (unit) {
            case "millisecond" -> time.withFixedOffsetZone().truncatedTo(ChronoUnit.MILLIS);
            case "second" -> time.withNano(0);
            case "minute" -> time.withFixedOffsetZone().truncatedTo(ChronoUnit.MINUTES);
            case "hour" -> time.withFixedOffsetZone().truncatedTo(ChronoUnit.HOURS);
            case "day" -> TimeFunctions.local(day, time.getZone());
            case "week" -> TimeFunctions.local(day.with(DayOfWeek.MONDAY), time.getZone());
            case "month" -> TimeFunctions.local(day.withDayOfMonth(1), time.getZone());
            case "quarter" -> TimeFunctions.local(day.with(IsoFields.DAY_OF_QUARTER, 1), time.getZone());
            case "year" -> TimeFunctions.local(day.withDayOfYear(1), time.getZone());
            default -> throw unknown(unit);
        };
    }

    private static @Nullable String format(Arguments a) {
        ZonedDateTime time = TimeFunctions.moment(a, 0);
        String format = a.text(1);
        Errors.refuse(
                a.routine().parameter(0) == TIME && format.matches(".*([YDW]|MM).*"),
                "a date in the format of a time",
                "use a timestamp");
        return format.isEmpty()
                ? null
                : FORMAT.matcher(format).replaceAll(found -> Matcher.quoteReplacement(field(found.group(), time)));
    }

    private static String field(String code, ZonedDateTime time) {
        return switch (code) {
            case "YYYY" -> digits(time.getYear(), 4);
            case "IYYY" -> digits(time.get(IsoFields.WEEK_BASED_YEAR), 4);
            case "MM" -> digits(time.getMonthValue(), 2);
            case "IW" -> digits(time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR), 2);
            case "DDD" -> digits(time.getDayOfYear(), 3);
            case "DD" -> digits(time.getDayOfMonth(), 2);
            case "ID" -> digits(time.getDayOfWeek().getValue(), 1);
            case "HH24" -> digits(time.getHour(), 2);
            case "HH", "HH12" -> digits((time.getHour() + 11) % 12 + 1, 2);
            case "AM", "PM" -> time.getHour() < 12 ? "AM" : "PM";
            case "MI" -> digits(time.getMinute(), 2);
            case "SS" -> digits(time.toLocalTime().getSecond(), 2);
            case "MS" -> digits(time.getNano() / 1_000_000, 3);
            case "US" -> digits(time.getNano() / 1000, 6);
            case "T", "_" -> code;
            default -> {
                Errors.refuse(
                        code.length() < 2 || !code.startsWith("\""),
                        code + " in the format of to_char",
                        "use YYYY, MM, DD, HH24, MI, SS and text in double quotes");
                yield code.substring(1, code.length() - 1);
            }
        };
    }

    private static String digits(int number, int count) {
        return String.format(Locale.ROOT, "%0" + count + 'd', number);
    }
}
