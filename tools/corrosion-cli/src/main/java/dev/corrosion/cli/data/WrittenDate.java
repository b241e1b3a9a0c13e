package dev.corrosion.cli.data;

import dev.corrosion.values.internal.TimeForms;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A date as people write it, with its readings in the ISO form in which applications store dates. The readings are equal if the order
 * of day and month is not in question, and one is null if that order gives no date.
 */
record WrittenDate(
        String text, @Nullable String dayFirst, @Nullable String monthFirst) {

    /** Two digits would tell neither the century nor which number is the year. */
    private static final String YEAR = "(?<year>[1-9]\\d{3})";

    private static final String MONTH = "(?<month>\\d\\d?)";
    private static final String MONTH_NAME = "(?<month>[A-Z]{3,9})";
    private static final String DAY = "(?<day>\\d\\d?)(?:ST|ND|RD|TH)?";
    private static final String MARK = "(?:[-/]|\\. ?)";
    private static final String GAP = "[-/., ]{1,3}";
    private static final String WEEKDAY = "(?:(?:MON|TUE|WED|THU|FRI|SAT|SUN)[A-Z]{0,6}" + GAP + ")?";
    private static final String TIME = "(?:(?:T|,? | AT )(?<hour>\\d\\d?):(?<minute>\\d\\d)"
            + "(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?(?: ?(?<half>[AP])\\.?M\\.?)?"
            + " ?(?<utc>Z|UTC|GMT)?(?<offset>[-+]\\d\\d(?::?\\d\\d)?)?)?";

    private static final Pattern SPACES = Pattern.compile("\\h+");
    private static final Pattern EITHER_ORDER = form(DAY + MARK + MONTH + MARK + YEAR);
    private static final List<Pattern> ONE_ORDER = List.of(
            form(YEAR + MARK + MONTH + MARK + DAY),
            form(YEAR + GAP + MONTH_NAME + GAP + DAY),
            form(DAY + GAP + MONTH_NAME + GAP + YEAR),
            form(MONTH_NAME + GAP + DAY + GAP + YEAR));

    private static Pattern form(String date) {
        return Pattern.compile(WEEKDAY + date + "\\.?" + TIME);
    }

    /** Returns null if the text has no reading. */
    static @Nullable WrittenDate parse(String text) {
        String plain = SPACES.matcher(text).replaceAll(" ").strip().toUpperCase(Locale.ROOT);
        Matcher parts = EITHER_ORDER.matcher(plain);
        if (parts.matches()) {
            String dayFirst = iso(parts, "day", "month");
            String monthFirst = iso(parts, "month", "day");
            // 01.13.2026 is more likely a typo than a month first, and would swap day and month in the whole column.
            boolean hasDots = plain.charAt(parts.end("day")) == '.';
            return dayFirst == null && (monthFirst == null || hasDots)
                    ? null
                    : new WrittenDate(text, dayFirst, monthFirst);
        }
        for (Pattern form : ONE_ORDER) {
            String iso = parts.usePattern(form).matches() ? iso(parts, "day", "month") : null;
            if (iso != null) {
                return new WrittenDate(text, iso, iso);
            }
        }
        return null;
    }

    /** Returns the value that an application would write into this column for an ISO text, and any other text as it is. */
    static Object value(String iso, ColumnKind kind) {
        Object time = TimeForms.parse(iso.contains("T") ? iso : iso + "T00:00");
        if (!(time instanceof LocalDateTime local)) {
            return time == null ? iso : time;
        }
        if (kind == ColumnKind.DATE && local.toLocalTime().equals(LocalTime.MIDNIGHT)) {
            return local.toLocalDate().toString();
        }
        return kind == ColumnKind.INSTANT ? local.toInstant(ZoneOffset.UTC) : local;
    }

    private static @Nullable String iso(Matcher parts, String dayGroup, String monthGroup) {
        try {
            LocalDate date =
                    LocalDate.of(number(parts, "year"), month(group(parts, monthGroup)), number(parts, dayGroup));
            return group(parts, "hour").isEmpty() ? date.toString() : withTime(date, parts);
        } catch (DateTimeException e) {
            return null;
        }
    }

    private static Month month(String text) {
        if (Character.isDigit(text.charAt(0))) {
            return Month.of(Integer.parseInt(text));
        }
        for (Month month : Month.values()) {
            if (month.name().startsWith(text)) {
                return month;
            }
        }
        throw new DateTimeException("no month: " + text);
    }

    private static String withTime(LocalDate date, Matcher parts) {
        int hour = number(parts, "hour");
        String half = group(parts, "half");
        if (!half.isEmpty()) {
            if (hour > 12) {
                throw new DateTimeException("no hour of half a day: " + hour);
            }
            hour = hour % 12 + (half.equals("P") ? 12 : 0);
        }
        int nanos = Integer.parseInt((group(parts, "fraction") + "000000000").substring(0, 9));
        LocalDateTime time = date.atTime(hour, number(parts, "minute"), number(parts, "second"), nanos);
        String offset = group(parts, "offset");
        if (!offset.isEmpty()) {
            return time.atOffset(ZoneOffset.of(offset)).toString();
        }
        return group(parts, "utc").isEmpty()
                ? time.toString()
                : time.toInstant(ZoneOffset.UTC).toString();
    }

    private static int number(Matcher parts, String name) {
        return Integer.parseInt("0" + group(parts, name));
    }

    private static String group(Matcher parts, String name) {
        return Objects.requireNonNullElse(parts.group(name), "");
    }
}
