package dev.corrosion.sql;

import dev.corrosion.values.internal.TimeForms;
import dev.corrosion.values.internal.TimeForms.Stamp;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * SQL that compares times in any stored form by their values. It uses only SQLite's own functions, so an agent of any release runs
 * it. Operands are repeated, so their parameters must have numbers.
 *
 * <p>What only a node can decide is a {@code coalesce} whose last argument is a mark. The node's rewriter replaces it.
 * Clients send the marks to agents, and durable subscriptions store them, so they must not change.
 */
public final class TimeSql {

    /** Format for {@code strftime} that gives the form of an instant. */
    public static final String INSTANT_FORMAT = "'%Y-%m-%dT%H:%M:%f000000Z'";

    /** Marks the old form of a time, which becomes that of an existing key, or else the sortable one. */
    public static final String WRITTEN = "'corrosion:time'";

    /** Like {@link #WRITTEN}, for a time with an offset whose text is that of an instant. Old keys may have other offsets. */
    public static final String WRITTEN_IN_UTC = "'corrosion:utc'";

    /** Marks a compared date, which stands for its midnight beside a column of dates with times. */
    public static final String DATE = "'corrosion:date'";

    /** Marks a text that is beyond all texts of a time, whatever their offsets are. */
    public static final String DAY = "'corrosion:day'";

    /** Marks such a text if an index may be searched from a nearer time, which precedes the mark. */
    public static final String BOUND = "'corrosion:bound'";

    /** Like {@link #BOUND}, but the nearer time holds only for the rows that have no offset. */
    public static final String BOUND_WITHOUT_OFFSETS = "'corrosion:offsets'";

    /** Follows a condition that gives its first column one value, although it allows several texts. */
    public static final String ONE_VALUE = " /* one time */";

    /** Names the form that a time has in the row after which a page starts. A node leaves the comparisons with it as they are. */
    public static final String PLACE = "corrosion_place";

    private static final String MINUTE = "'%Y-%m-%dT%H:%M'";

    /** The largest offset, and the minute that a time has begun. */
    private static final String REACH = "1081 minutes";

    private static final Set<String> RANGES = Set.of("<", "<=", ">", ">=");
    private static final Pattern ALONE = Pattern.compile("\\?\\d+|'[^']*'");

    /** An operand that has a time. */
    public interface Time {

        /** Returns SQL for the operand with this text of its time. */
        String as(Function<Object, String> form);
    }

    private TimeSql() {}

    /** Returns why a calculation with a time is refused. */
    public static String noNumber(Object time) {
        return "an operator such as + or - would calculate with the first digits of the time '" + time
                + "'; write datetime(x, '+1 day') or date(x, '+1 day') for a later time, and"
                + " unixepoch(x, 'subsec') - unixepoch(y, 'subsec') for the seconds between two";
    }

    /**
     * Returns SQL for a time that the node gives its form.
     *
     * @param old SQL for the old form of the time
     */
    public static String written(String old, Object time) {
        boolean likeInstant = time instanceof OffsetDateTime offset
                && offset.toString().equals(offset.toInstant().toString());
        return "coalesce(" + old + ", " + (likeInstant ? WRITTEN_IN_UTC : WRITTEN) + ")";
    }

    /** Returns SQL for the one of two JSON texts whose times have the form that the cluster writes. */
    public static String writtenJson(String old, String sortable) {
        return "coalesce(" + old + ", " + sortable + ", " + WRITTEN + ")";
    }

    /**
     * Returns a condition that holds for the rows whose value, read as the type of a time, compares in this way with it.
     *
     * @param time a {@linkplain TimeForms#isTime time}
     * @param right the operand that has it
     */
    public static String compare(String left, String operator, Object time, Time right) {
        if (!RANGES.contains(operator) && !(time instanceof ZonedDateTime)) {
            StringJoiner list = new StringJoiner(", ", left + (operator.startsWith("=") ? " IN (" : " NOT IN ("), ")");
            List<String> forms = StoredTimes.all(time);
            forms.forEach(form -> list.add(right.as(other -> other.equals(time) ? form : TimeForms.sortable(other))));
            return list + (operator.startsWith("=") ? ONE_VALUE : "");
        }
        String is = " " + operator + " ";
        if (time instanceof LocalTime) {
            // Each form is a start of the sortable one, so the shortest and the longest enclose the others.
            return left + is + right.as(is.equals(" < ") || is.equals(" >= ") ? Object::toString : TimeForms::sortable);
        }
        String bound = right.as(TimeForms::sortable);
        // Unless the operand is only the value, it may also give another one, in any form.
        boolean alone = ALONE.matcher(bound).matches();
        if (time instanceof OffsetTime) {
            // With their offsets, old rows may lie anywhere in an index.
            String range = operator.startsWith("<") ? " < 'A' AND " : " >= '' AND ";
            return left + range + offsetTime(left) + is + (alone ? bound : offsetTime(bound));
        }
        if (time instanceof Duration length) {
            // The old texts of a second or more sort after the new ones. An expression may give nanoseconds, which sort
            // first.
            String range =
                    operator.startsWith("<") ? " < 'Q'" : " >= " + (alone && length.toSeconds() > 0 ? bound : "''");
            return (left.contains("(") ? "" : left + range + " AND ")
                    + duration(left)
                    + is
                    + (alone ? bound : duration(bound));
        }
        if (StoredTimes.isDistant(time)) {
            return withDistant(left, operator, right, alone);
        }
        if (time instanceof LocalDateTime) {
            String zoned = right.as(StoredTimes::asInstant);
            String exact = "iif(" + isLocal(left) + ", " + local(left) + is + (alone ? bound : local(bound)) + ", "
                    + instant(left) + is + zoned + ")";
            return withinBoth(left, operator, bound, zoned, exact);
        }
        if (time instanceof Stamp stamp && !StoredTimes.isInUtc(stamp)) {
            String local =
                    right.as(other -> TimeForms.sortable(other instanceof Stamp own ? StoredTimes.local(own) : other));
            String exact = "iif(" + isLocalWithoutSpace(left) + ", " + local(left) + is + (alone ? local : local(local))
                    + ", " + instant(left) + is + (alone ? bound : instant(bound)) + ")";
            return withinBoth(left, operator, local, bound, exact);
        }
        String exact = instant(left) + is + (alone ? bound : instant(bound));
        return marked(left, operator, bound, bound, StoredTimes.hasOffset(time) ? BOUND_WITHOUT_OFFSETS : BOUND, exact);
    }

    /** Compares with a time after the year 9999. */
    private static String withDistant(String left, String operator, Time right, boolean alone) {
        String local = right.as(StoredTimes::asIfInUtc);
        String instant = right.as(StoredTimes::asInstant);
        String bound =
                local.equals(instant) ? instant : "iif(" + left + " GLOB '*T*[-+Z]*', " + instant + ", " + local + ")";
        String exact = distant(left) + " " + operator + " " + (alone ? bound : distant(bound));
        String late = "'" + StoredTimes.LATE.toLocalDate() + "'";
        return switch (alone ? operator : "") {
            case "<", "<=" ->
                left + " < 'Z' AND (" + left + " < " + late + " AND " + left + " >= '-' OR " + exact + ")";
            case ">", ">=", "=", "==" -> "(" + left + " >= " + late + " OR " + isOldDistant(left) + ") AND " + exact;
            default -> exact;
        };
    }

    /** Like {@link #instant(String)}, but also orders the years after 9999. SQLite calculates with a year that has the same calendar. */
    private static String distant(String operand) {
        String year = "CAST(substr(@, 2) AS INT)";
        String near = instant("((2000 + " + year + " % 400) || substr(@, instr(@, '-')))");
        return ("iif(@ GLOB '[+Y]*', printf('Y%010d', " + year + " / 400 * 400 - 2000 + CAST(" + near
                        + " AS INT)) || substr(" + near + ", 5), " + instant("@") + ")")
                .replace("@", operand);
    }

    /** Returns SQL that is true for a time after the year 9999 in its old form, which sorts before all other times. */
    public static String isOldDistant(String operand) {
        return operand + " < ',' AND " + operand + " >= '+'";
    }

    private static String withinBoth(String left, String operator, String local, String instant, String exact) {
        String both = "(" + local + ", " + instant + ")";
        return marked(left, operator, "min" + both, "max" + both, BOUND, exact);
    }

    /** Like {@link #within}, with bounds that the node may narrow. */
    private static String marked(String left, String operator, String low, String high, String mark, String exact) {
        String lower = dayBefore(low) + low + ", " + mark + ")";
        return within(left, operator, low, high, left + " >= " + lower, after(high) + high + ", " + mark + ")", exact);
    }

    /** Returns a text that precedes those of a time with any offset, if they have a T. */
    public static String earliest(String time) {
        return "coalesce(strftime(" + MINUTE + ", " + time + ", '-" + REACH + "'), '')";
    }

    /** Returns a text that follows those of a time with any offset. */
    public static String latest(String time) {
        return after(time) + DAY + ")";
    }

    private static String dayBefore(String time) {
        return "coalesce(date(" + time + ", '-18 hours'), '', ";
    }

    private static String after(String time) {
        return "coalesce(strftime(" + MINUTE + ", " + time + ", '+" + REACH + "'), 'Z', ";
    }

    /**
     * Adds to an exact comparison the range of texts that an index needs. Rows far from the time are decided by that alone.
     *
     * @param low the earliest sortable form that rows are compared with
     * @param high the latest
     * @param start the condition with which an index is entered
     * @param end the text before which an index is left
     */
    public static String within(
            String left, String operator, String low, String high, String start, String end, String exact) {
        String to = left + " < " + end + " AND ";
        return switch (operator) {
            case ">", ">=" -> start + " AND (" + left + " >= " + latest(high) + " OR " + exact + ")";
            case "<", "<=" ->
                to + "(" + left + " < " + dayBefore(low) + DAY + ") AND " + left + " >= '0000-' OR " + exact + ")";
            case "=", "==" -> start + ONE_VALUE + " AND " + to + exact;
            default -> exact;
        };
    }

    /**
     * Returns the form of an instant for a date with or without a time, or for milliseconds since 1970. A time without a
     * zone counts as UTC. Years after 9999 come last, and other values stay as they are.
     */
    public static String instant(String operand) {
        String others =
                "coalesce(strftime('%Y-%m-%dT%H:%M:%S', substr(@, 1, instr(@ || '[', '[') - 1)) || " + fraction(20)
                        // SQLite reads offsets only up to 14 hours.
                        + " || 'Z', iif(@ GLOB '*T*[-+]1[5-8]:??', strftime('%Y-%m-%dT%H:%M:%S', substr(@, 1, min(19,"
                        + " length(@) - 6)), iif(substr(@, -6, 1) = '-', '+', '-') || substr(@, -5)) || " + fraction(20)
                        + " || 'Z', NULL), replace(@, '+', 'Y'))";
        return instant(operand, others);
    }

    /** Like {@link #instant(String)}, with other SQL for the rare forms. That SQL has an at sign in place of the operand. */
    public static String instant(String operand, String others) {
        // With INSTANT_FORMAT, the node would take this for a time of the user, and compare it by value once more.
        return ("CASE WHEN " + isSortableInstant("@")
                        + " THEN @ WHEN @ GLOB '????-??-??T??:??*Z' THEN rtrim(@, 'Z') || substr('"
                        + TimeForms.ZEROS + "Z', min(length(@), 30)) WHEN @ < '' THEN strftime('%Y-%m-%dT%H:%M:%f'"
                        + ", @ / 1000.0, 'unixepoch') || '000000Z' ELSE " + others + " END")
                .replace("@", operand);
    }

    /** Returns SQL that is true for the sortable form of an instant up to the year 9999. An old distant one may be as long. */
    public static String isSortableInstant(String operand) {
        return "substr(" + operand + ", 30) = 'Z' AND " + operand + " >= '-'";
    }

    /** Returns the form of a local date and time for a text that {@link #isLocal}. */
    public static String local(String operand) {
        return "replace(" + operand + ", ' ', 'T') || substr('" + TimeForms.ZEROS + "', length(" + operand + ") + 1)";
    }

    /** Returns SQL that is true for a date and time without a zone, and for a date. */
    public static String isLocal(String operand) {
        return "(" + operand + " >= '0000-' AND substr(" + operand + ", 17) NOT GLOB '*[-+Z]*')";
    }

    /** Like {@link #isLocal}, but false with the space with which SQLite writes UTC. */
    public static String isLocalWithoutSpace(String operand) {
        return isLocal(operand) + " AND substr(" + operand + ", 11, 1) <> ' '";
    }

    private static String offsetTime(String operand) {
        return ("coalesce(strftime('%H:%M:%S', @) || " + fraction(9) + " || 'Z', @)").replace("@", operand);
    }

    /** SQLite's functions keep only milliseconds. A number is read from the start of a text, so the zone does no harm. */
    private static String fraction(int position) {
        return "substr(printf('%.9f', '0' || substr(@, " + position + ")), 2)";
    }

    /** Returns the form of a {@code Duration} for its text or its nanoseconds. */
    public static String duration(String operand) {
        String whole = "iif(instr(@, 'H'), 3600 * CAST(substr(@, 3) AS INT), 0)"
                + " + iif(instr(@, 'M'), 60 * CAST(substr(@, max(instr(@, 'H'), 2) + 1) AS INT), 0)";
        String nanos = "iif(@ < '', @, CAST(round(1e9 * substr(@, max(instr(@, 'H'), instr(@, 'M'), 2) + 1)) AS INT))";
        return ("iif(length(@) >= 32 AND instr(@, 'H') = 0 OR @ IS NULL, @, printf(iif(instr(@, '-'), 'P-"
                        + TimeForms.DAYS_BACK + "D', 'P') || 'T%019d.%09dS', iif(instr(@, '-'), "
                        + TimeForms.DAYS_BACK * 86_400 + ", 0) + " + whole + " + " + nanos + " / 1000000000 - (" + nanos
                        + " % 1000000000 < 0), (" + nanos + " % 1000000000 + 1000000000) % 1000000000))")
                .replace("@", operand);
    }
}
