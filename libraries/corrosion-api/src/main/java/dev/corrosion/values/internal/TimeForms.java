package dev.corrosion.values.internal;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The texts in which times are stored: ISO 8601 with a fixed number of digits and in UTC, so that they sort by value. The
 * old form of each is its {@code toString()}. {@link Readers} reads both.
 *
 * <p>A year after 9999 is <i>distant</i>. Its usual plus would sort first, so it has a Y and ten digits.
 */
public final class TimeForms {

    /**
     * A negative duration is this many days back and some seconds forward, since the digits after a plain minus would sort
     * in reverse. {@link Duration#parse} reads that.
     */
    public static final long DAYS_BACK = Long.MAX_VALUE / 86_400;

    private static final long FIRST_SECOND = LocalDate.MIN.toEpochDay() * 86_400;
    private static final int LAST_NEAR_YEAR = 9999;

    /** The calendar repeats after 400 years. */
    private static final int CYCLE_YEARS = 400;

    private static final long CYCLE_SECONDS = 146_097L * 86_400;

    /** The types whose sortable form differs from their old one. */
    public static final Set<Class<?>> TYPES = Set.of(
            Instant.class,
            LocalDateTime.class,
            OffsetDateTime.class,
            ZonedDateTime.class,
            LocalTime.class,
            OffsetTime.class,
            Duration.class);

    /** What a shorter text of a date and time lacks. */
    public static final String ZEROS = "0000-00-00T00:00:00.000000000";

    private static final int DATE_LENGTH = 10;
    private static final int MINUTES_LENGTH = 16;

    /**
     * The instant of a {@link java.sql.Timestamp} or {@link java.util.Date}. It is stored as any instant, but these types read a row
     * without a zone in that of this process, and so are compared with it in that way.
     */
    public record Stamp(Instant instant) {

        @Override
        public String toString() {
            return instant.toString();
        }
    }

    private TimeForms() {}

    /** Returns whether a text has the shape of a date without a time. */
    public static boolean isDay(String text) {
        int end = text.length();
        return end >= DATE_LENGTH
                && text.charAt(end - 3) == '-'
                && text.charAt(end - 6) == '-'
                && (end == DATE_LENGTH || text.matches("[-+Y]\\d+-\\d\\d-\\d\\d"));
    }

    /** Returns a text with a distant year as ISO 8601 has it, and any other as it is. */
    static String iso(String text) {
        return text.startsWith("Y") ? text.replaceFirst("^Y0*(?=\\d{5})", "+") : text;
    }

    /** Returns the instant of a text whose year only an instant can have; otherwise null. */
    static @Nullable Instant outermost(String text) {
        return text.startsWith("1000000000-", 1) ? Instant.parse(iso(text)) : null;
    }

    /**
     * Returns the {@linkplain #isTime time} of a stored text; null for other texts. With a space and without a
     * zone it is an instant, as SQLite's functions write one.
     */
    public static @Nullable Object parse(String text) {
        try {
            if (text.startsWith("PT") || text.startsWith("P-" + DAYS_BACK)) { // a Period may have only days
                return Duration.parse(text);
            }
            if (text.indexOf(':') == 2) {
                return text.matches("[\\d:.]+") ? LocalTime.parse(text) : OffsetTime.parse(text);
            }
            if (text.length() <= DATE_LENGTH) {
                return null; // a date has only one form, unless it is distant
            }
            if (isDay(text)) {
                LocalDate day = LocalDate.parse(iso(text));
                return isTime(day) ? day : null;
            }
            Instant outermost = outermost(text);
            Object time = outermost == null ? Readers.dateTime(text) : outermost;
            if (time instanceof ZonedDateTime zoned && !text.endsWith("]")) {
                // Only an OffsetDateTime leaves out the seconds.
                return text.endsWith("Z") && !text.startsWith("Z", MINUTES_LENGTH)
                        ? zoned.toInstant()
                        : zoned.toOffsetDateTime();
            }
            return time instanceof LocalDateTime local && text.charAt(DATE_LENGTH) == ' '
                    ? local.toInstant(ZoneOffset.UTC)
                    : time;
        } catch (DateTimeException e) {
            return null;
        }
    }

    /** Returns the sortable form of a time in any form, and other texts as they are. */
    public static String converted(String text) {
        String padded = padded(text);
        Object time = padded == null ? parse(text) : null;
        return padded != null ? padded : time == null ? text : sortable(time);
    }

    /** Returns the sortable form of a text that lacks only its final zeros; otherwise null. A formatter takes ten times as long. */
    private static @Nullable String padded(String text) {
        int end = text.endsWith("Z") ? text.length() - 1 : text.length();
        if (end > ZEROS.length() || (end != MINUTES_LENGTH && end < MINUTES_LENGTH + 3)) {
            return null;
        }
        for (int i = 0; i < end; i++) {
            char c = text.charAt(i);
            if (ZEROS.charAt(i) == '0' ? c < '0' || c > '9' : c != ZEROS.charAt(i)) {
                return null;
            }
        }
        return text.substring(0, end) + ZEROS.substring(end) + text.substring(end);
    }

    /** Like {@link Readers#dateTime}, for a text that lacks only its final zeros; null for any other. */
    static @Nullable Object quickly(String text) {
        String full = padded(text);
        if (full == null) {
            return null;
        }
        LocalDateTime local = LocalDateTime.of(
                number(full, 0, 4),
                number(full, 5, 2),
                number(full, 8, 2),
                number(full, 11, 2),
                number(full, 14, 2),
                number(full, 17, 2),
                number(full, 20, 9));
        return full.endsWith("Z") ? local.atZone(ZoneOffset.UTC) : local;
    }

    private static int number(String text, int start, int length) {
        return Integer.parseInt(text, start, start + length, 10);
    }

    /** Returns whether the value has one of the {@link #TYPES}, is a {@link Stamp}, or is a distant date. */
    public static boolean isTime(@Nullable Object value) {
        return value instanceof Stamp
                || (value instanceof LocalDate day && day.getYear() > LAST_NEAR_YEAR)
                || (value != null && TYPES.contains(value.getClass()));
    }

    /** Returns the text of a {@linkplain #isTime time}, and the {@code toString()} of any other value. */
    public static String sortable(Object value) {
        StringBuilder text = new StringBuilder(48);
        Instant instant = instant(value);
        if (instant != null && instant.getEpochSecond() >= FIRST_SECOND) {
            // The last instants are beyond the last date.
            int cycles = instant.getEpochSecond() > Instant.MAX.getEpochSecond() - CYCLE_SECONDS ? 1 : 0;
            LocalDateTime time = LocalDateTime.ofEpochSecond(
                    instant.getEpochSecond() - cycles * CYCLE_SECONDS, instant.getNano(), ZoneOffset.UTC);
            append(text, time, cycles * CYCLE_YEARS).append('Z');
        } else if (value instanceof LocalDateTime local) {
            append(text, local, 0);
        } else if (value instanceof LocalDate day) {
            append(text, day, 0);
        } else if (value instanceof LocalTime time) {
            append(text, time);
        } else if (value instanceof OffsetTime time) {
            append(text, time.withOffsetSameInstant(ZoneOffset.UTC).toLocalTime())
                    .append('Z');
        } else if (value instanceof Duration duration && duration.getSeconds() >= -DAYS_BACK * 86_400) {
            boolean negative = duration.isNegative();
            text.append(negative ? "P-" + DAYS_BACK + "DT" : "PT");
            digits(text, duration.getSeconds() + (negative ? DAYS_BACK * 86_400 : 0), 19)
                    .append('.');
            digits(text, duration.getNano(), 9).append('S');
        } else {
            return value.toString();
        }
        return text.toString();
    }

    /** Returns the instant of a value that has one; otherwise null. */
    public static @Nullable Instant instant(Object value) {
        if (value instanceof Stamp stamp) {
            return stamp.instant();
        }
        if (value instanceof OffsetDateTime time) {
            return time.toInstant();
        }
        if (value instanceof ZonedDateTime time) {
            return time.toInstant();
        }
        return value instanceof Instant instant ? instant : null;
    }

    private static StringBuilder append(StringBuilder text, LocalDateTime time, int moreYears) {
        return append(append(text, time.toLocalDate(), moreYears).append('T'), time.toLocalTime());
    }

    private static StringBuilder append(StringBuilder text, LocalDate day, int moreYears) {
        if (day.getYear() <= LAST_NEAR_YEAR) {
            return text.append(day);
        }
        digits(text.append('Y'), (long) day.getYear() + moreYears, 10).append('-');
        return digits(digits(text, day.getMonthValue(), 2).append('-'), day.getDayOfMonth(), 2);
    }

    private static StringBuilder append(StringBuilder text, LocalTime time) {
        digits(text, time.getHour(), 2).append(':');
        digits(text, time.getMinute(), 2).append(':');
        digits(text, time.getSecond(), 2).append('.');
        return digits(text, time.getNano(), 9);
    }

    private static StringBuilder digits(StringBuilder text, long number, int width) {
        String digits = Long.toString(number);
        return text.append("0000000000000000000", digits.length(), width).append(digits);
    }
}
