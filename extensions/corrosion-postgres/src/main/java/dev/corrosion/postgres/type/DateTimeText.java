package dev.corrosion.postgres.type;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Date and time as read from an ISO text or from PostgreSQL's form of it, with a space instead of the T.
 *
 * @param day days since 1970
 * @param nanos nanoseconds since midnight, or {@link #NONE}
 * @param offset seconds east of UTC, or {@link #NONE}
 */
record DateTimeText(long day, long nanos, int offset) {

    static final int NONE = Integer.MIN_VALUE;

    private static final int DATE_LENGTH = 10;
    private static final int MAX_FRACTION = 9;
    private static final long SECOND = 1_000_000_000;

    /** Month, day or hour with one digit. */
    private static final Pattern SHORT_FIELD =
            Pattern.compile("(?<=^|^\\d{4}-|^\\d{4}-\\d{1,2}-|\\d[ T])\\d(?![\\d.])");

    /** Reads the text of a client for a type. Drivers add an offset even to a date or a time of day. */
    static DateTimeText input(String text, String type) {
        String stripped = text.strip();
        try {
            DateTimeText found = read(stripped.equalsIgnoreCase("epoch") ? "1970-01-01 Z" : stripped, type);
            found = found != null ? found : read(SHORT_FIELD.matcher(stripped).replaceAll("0$0"), type);
            if (found == null) {
                throw DateCodec.invalid(text, type);
            }
            return found;
        } catch (DateTimeException e) {
            throw new PgException("22008", "no such date or time: \"" + Codec.excerpt(text) + '"');
        }
    }

    private static @Nullable DateTimeText read(String text, String type) {
        DateTimeText found = parse(text);
        return type.equals(TimeCodec.NAME) && (found == null || found.nanos == NONE) ? parseTime(text, 0, 0) : found;
    }

    /**
     * Reads a text that begins with a date.
     *
     * @return null if it has another form
     * @throws DateTimeException if a field is out of range
     */
    static @Nullable DateTimeText parse(String text) {
        int year = digits(text, 0, 4);
        int month = digits(text, 5, 2);
        int dayOfMonth = digits(text, 8, 2);
        if ((year | month | dayOfMonth) < 0 || text.charAt(4) != '-' || text.charAt(7) != '-') {
            return null;
        }
        long day = LocalDate.of(year, month, dayOfMonth).toEpochDay();
        if (text.length() == DATE_LENGTH) {
            return new DateTimeText(day, NONE, NONE);
        }
        char separator = text.charAt(DATE_LENGTH);
        if (separator == '+' || (separator == ' ' && digits(text, DATE_LENGTH + 1, 1) < 0)) {
            return withOffset(
                    new DateTimeText(day, NONE, NONE),
                    text.substring(DATE_LENGTH).strip());
        }
        return separator == 'T' || separator == ' ' || separator == 't' ? parseTime(text, DATE_LENGTH + 1, day) : null;
    }

    /** Reads a time of day, with or without an offset. */
    static @Nullable DateTimeText parseTime(String text, int start, long day) {
        int hour = digits(text, start, 2);
        int minute = digits(text, start + 3, 2);
        if ((hour | minute) < 0 || text.charAt(start + 2) != ':') {
            return null;
        }
        int at = start + 5;
        int second = 0;
        int fraction = 0;
        if (at < text.length() && text.charAt(at) == ':') {
            second = digits(text, at + 1, 2);
            at += 3;
            if (second < 0) {
                return null;
            }
            int end = fractionEnd(text, at);
            if (end > at) {
                fraction = nanos(text, at + 1, end);
                at = end;
            }
        }
        LocalTime time = LocalTime.of(hour, minute, second);
        long nanos = time.toSecondOfDay() * SECOND + fraction;
        if (fraction < 0) {
            return null;
        }
        return at == text.length()
                ? new DateTimeText(day, nanos, NONE)
                : withOffset(
                        new DateTimeText(day, nanos, NONE), text.substring(at).strip());
    }

    private static int fractionEnd(String text, int at) {
        int end = at;
        if (end < text.length() && text.charAt(end) == '.') {
            end++;
            while (end < text.length() && isDigit(text.charAt(end))) {
                end++;
            }
        }
        return end;
    }

    /** Returns -1 if there are too many digits. */
    private static int nanos(String text, int start, int end) {
        if (end - start > MAX_FRACTION) {
            return -1;
        }
        int nanos = 0;
        for (int i = start; i < start + MAX_FRACTION; i++) {
            nanos = 10 * nanos + (i < end ? text.charAt(i) - '0' : 0);
        }
        return nanos;
    }

    private static @Nullable DateTimeText withOffset(DateTimeText local, String zone) {
        if (zone.equals("Z")) {
            return new DateTimeText(local.day, local.nanos, 0);
        }
        char sign = zone.isEmpty() ? ' ' : zone.charAt(0);
        if (sign != '+' && sign != '-') {
            return inRegion(local, zone);
        }
        String digits = zone.substring(1).replace(":", "");
        if (zone.length() == 2 || zone.indexOf(':') == 2) {
            digits = "0" + digits;
        }
        int hours = digits(digits, 0, 2);
        int minutes = digits.length() > 2 ? digits(digits, 2, 2) : 0;
        int seconds = digits.length() > 4 ? digits(digits, 4, 2) : 0;
        if ((hours | minutes | seconds) < 0 || digits.length() > 6) {
            return null;
        } else if (hours > 15 || minutes > 59 || seconds > 59) {
            throw new DateTimeException("the offset of the time zone is too large");
        }
        int total = (hours * 60 + minutes) * 60 + seconds;
        return new DateTimeText(local.day, local.nanos, sign == '-' ? -total : total);
    }

    private static @Nullable DateTimeText inRegion(DateTimeText local, String zone) {
        if (!zone.equalsIgnoreCase("UTC") && !zone.equalsIgnoreCase("GMT") && zone.indexOf('/') < 0) {
            return null;
        }
        long instant = TimeZones.instant(local.local(), TimeZones.named(zone)).getEpochSecond();
        return new DateTimeText(local.day, local.nanos, (int) (local.local().toEpochSecond(ZoneOffset.UTC) - instant));
    }

    /** Returns a number, or -1 if there are other characters. */
    private static int digits(String text, int start, int count) {
        if (start + count > text.length()) {
            return -1;
        }
        int number = 0;
        for (int i = start; i < start + count; i++) {
            char c = text.charAt(i);
            if (!isDigit(c)) {
                return -1;
            }
            number = 10 * number + c - '0';
        }
        return number;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    /** Returns the time as it was written. */
    LocalDateTime local() {
        return LocalDateTime.ofEpochSecond(
                day * 86_400 + nanosOfDay() / SECOND, (int) (nanosOfDay() % SECOND), ZoneOffset.UTC);
    }

    /** Returns the time in UTC, which is also taken for a time without a zone. */
    LocalDateTime utc() {
        return offset == NONE || offset == 0 ? local() : local().minusSeconds(offset);
    }

    long nanosOfDay() {
        return nanos == NONE ? 0 : nanos;
    }
}
