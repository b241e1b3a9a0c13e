package dev.corrosion.postgres.type;

import dev.corrosion.values.internal.TimeForms;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Length of time of PostgreSQL, whose months and days have no fixed length.
 *
 * @param months months, 12 for a year
 * @param days days
 * @param micros microseconds
 */
public record Interval(int months, int days, long micros) {

    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3600 * SECOND;

    private static final Pattern FIELD = Pattern.compile(
            "\\s*(?:([+-]?)(\\d{1,9}):(\\d\\d)(?::(\\d\\d(?:\\.\\d{1,9})?))?|([+-]?\\d{0,18}\\.?\\d{0,9})\\s*([a-zA-Z]+))");
    private static final Pattern ISO =
            Pattern.compile("P(?=.)(?:(-?\\d{1,9})Y)?(?:(-?\\d{1,9})M)?(?:(-?\\d{1,9})W)?(?:(-?\\d{1,9})D)?"
                    + "(?:T(?=.)(?:(-?\\d{1,12})H)?(?:(-?\\d{1,12})M)?(?:(-?\\d{0,12}(?:\\.\\d{1,9})?)S)?)?");

    /**
     * Reads an interval such as {@code 1 day 02:03:04}, {@code 5 minutes} or {@code PT5M}.
     *
     * @throws PgException if the text is none
     */
    public static Interval parse(String text) {
        try {
            String stripped = text.strip();
            if (stripped.length() >= TimeForms.ZEROS.length() && TimeForms.parse(stripped) instanceof Duration length) {
                return parseIso(length.toString()); // the sortable form has more digits
            }
            return stripped.startsWith("P") ? parseIso(stripped) : parseFields(stripped);
        } catch (ArithmeticException | NumberFormatException e) {
            throw new PgException("22015", "a field of the interval is out of range: \"" + text + '"');
        }
    }

    private static Interval parseIso(String text) {
        Matcher m = ISO.matcher(text);
        if (!m.matches()) {
            throw DateCodec.invalid(text, "interval");
        }
        long months = 12 * number(m.group(1)) + number(m.group(2));
        long days = 7 * number(m.group(3)) + number(m.group(4));
        String seconds = m.group(7);
        long micros = Math.addExact(
                Math.addExact(
                        Math.multiplyExact(number(m.group(5)), HOUR),
                        Math.multiplyExact(number(m.group(6)), 60 * SECOND)),
                seconds == null ? 0 : scaled(new BigDecimal(seconds), SECOND));
        return new Interval(Math.toIntExact(months), Math.toIntExact(days), micros);
    }

    private static long number(@org.jspecify.annotations.Nullable String digits) {
        return digits == null ? 0 : Long.parseLong(digits);
    }

    private static long scaled(BigDecimal number, long unit) {
        return number.multiply(BigDecimal.valueOf(unit))
                .setScale(0, java.math.RoundingMode.HALF_EVEN)
                .longValueExact();
    }

    private static Interval parseFields(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        boolean ago = lower.endsWith(" ago");
        String fields = ago ? lower.substring(0, lower.length() - 4) : lower;
        Matcher m = FIELD.matcher(fields.startsWith("@") ? fields.substring(1) : fields);
        Interval sum = new Interval(0, 0, 0);
        int end = 0;
        while (m.find() && m.start() == end) {
            end = m.end();
            sum = sum.plus(m.group(6) == null ? clock(m) : field(m.group(5), m.group(6), text));
        }
        if (end == 0
                || !fields.substring(end + (fields.startsWith("@") ? 1 : 0)).isBlank()) {
            throw DateCodec.invalid(text, "interval");
        }
        return ago ? sum.negated() : sum;
    }

    private static Interval clock(Matcher m) {
        String seconds = m.group(4);
        if (Integer.parseInt(m.group(3)) > 59 || (seconds != null && Double.parseDouble(seconds) >= 61)) {
            throw new ArithmeticException();
        }
        long micros = Long.parseLong(m.group(2)) * HOUR
                + Long.parseLong(m.group(3)) * 60 * SECOND
                + (seconds == null ? 0 : scaled(new BigDecimal(seconds), SECOND));
        return new Interval(0, 0, m.group(1).equals("-") ? -micros : micros);
    }

    private static Interval field(String number, String unit, String text) {
        if (number.isEmpty()
                || number.equals("+")
                || number.equals("-")
                || (number.endsWith(".") && number.length() < 3)) {
            throw DateCodec.invalid(text, "interval");
        }
        BigDecimal n = new BigDecimal(number);
        return switch (unit) {
            case "y", "yr", "yrs", "year", "years" -> new Interval(whole(n.multiply(BigDecimal.valueOf(12))), 0, 0);
            case "mon", "mons", "month", "months" -> new Interval(whole(n), 0, 0);
            case "w", "week", "weeks" -> new Interval(0, whole(n.multiply(BigDecimal.valueOf(7))), 0);
            case "d", "day", "days" -> {
                BigDecimal days = n.setScale(0, java.math.RoundingMode.DOWN);
                yield new Interval(0, days.intValueExact(), scaled(n.subtract(days), 24 * HOUR));
            }
            case "h", "hr", "hrs", "hour", "hours" -> new Interval(0, 0, scaled(n, HOUR));
            case "m", "min", "mins", "minute", "minutes" -> new Interval(0, 0, scaled(n, 60 * SECOND));
            case "s", "sec", "secs", "second", "seconds" -> new Interval(0, 0, scaled(n, SECOND));
            case "ms", "msec", "msecs", "millisecond", "milliseconds" -> new Interval(0, 0, scaled(n, 1000));
            case "us", "usec", "usecs", "microsecond", "microseconds" -> new Interval(0, 0, scaled(n, 1));
            default -> throw DateCodec.invalid(text, "interval");
        };
    }

    /** A part of a month or week is not supported. */
    private static int whole(BigDecimal number) {
        return number.intValueExact();
    }

    public Interval plus(Interval other) {
        return new Interval(
                Math.addExact(months, other.months),
                Math.addExact(days, other.days),
                Math.addExact(micros, other.micros));
    }

    public Interval negated() {
        return new Interval(Math.negateExact(months), Math.negateExact(days), Math.negateExact(micros));
    }

    /** Returns the text of PostgreSQL, such as {@code 1 day 02:03:04}. */
    @Override
    public String toString() {
        StringBuilder out = new StringBuilder();
        boolean negative = append(out, months / 12, "year", false);
        negative = append(out, months % 12, "mon", negative);
        negative = append(out, days, "day", negative);
        if (micros != 0 || out.isEmpty()) {
            out.append(out.isEmpty() ? "" : " ").append(micros < 0 ? "-" : negative ? "+" : "");
            long size = Math.abs(micros);
            out.append(String.format(
                    Locale.ROOT, "%02d:%02d:%02d", size / HOUR, size / (60 * SECOND) % 60, size / SECOND % 60));
            if (size % SECOND != 0) {
                out.append(String.format(Locale.ROOT, ".%06d", size % SECOND).replaceAll("0+$", ""));
            }
        }
        return out.toString();
    }

    /** Returns whether the last field that was written is negative. */
    private static boolean append(StringBuilder out, int number, String unit, boolean negative) {
        if (number == 0) {
            return negative;
        }
        out.append(out.isEmpty() ? "" : " ").append(negative && number > 0 ? "+" : "");
        out.append(number).append(' ').append(unit).append(number == 1 ? "" : "s");
        return number < 0;
    }

    /** Returns the ISO text that the product stores for a duration or period. */
    public String toIso() {
        StringBuilder out = new StringBuilder("P");
        appendIso(out, months / 12, 'Y');
        appendIso(out, months % 12, 'M');
        appendIso(out, days, 'D');
        if (micros != 0 || out.length() == 1) {
            String time =
                    Duration.of(micros, java.time.temporal.ChronoUnit.MICROS).toString();
            out.append(time, 1, time.length());
        }
        return out.toString();
    }

    private static void appendIso(StringBuilder out, int number, char unit) {
        if (number != 0) {
            out.append(number).append(unit);
        }
    }
}
