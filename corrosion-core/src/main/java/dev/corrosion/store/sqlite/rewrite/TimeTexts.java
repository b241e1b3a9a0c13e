package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.Texts;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.TimeType;
import dev.corrosion.values.internal.TimeForms;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the literals and {@code String} parameters that meet a column of times. */
public final class TimeTexts {

    private static final Pattern DATE_TIME = Pattern.compile("(?i)\\s*+([-+Y]?\\d{4,10}-\\d\\d-\\d\\d)"
            + "(?:[ T](\\d\\d:[\\d:.]++) ?(?:(Z|UTC)|([-+]\\d\\d):?(\\d\\d(?::\\d\\d)?)?)?(\\[[\\w/+:-]++])?)?\\s*+");

    /** SQLite stores such a text as a number, which counts as milliseconds since 1970. */
    private static final Pattern MILLISECONDS = Pattern.compile("-?\\d{11,18}");

    private static final int DAY_LENGTH = "2000-01-01".length();
    private static final int MAX_SHOWN = 60;

    private TimeTexts() {}

    /** Returns a date, or a date and time, as ISO 8601 with a time; null if the text is none. Without an offset it is a local time. */
    static @Nullable String dateTime(String text) {
        Matcher parts = DATE_TIME.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        String zone = parts.group(4) != null
                ? parts.group(4) + ":" + Objects.requireNonNullElse(parts.group(5), "00")
                : parts.group(3) == null ? "" : "Z";
        String iso = parts.group(1) + "T" + Objects.requireNonNullElse(parts.group(2), "00:00") + zone
                + Objects.requireNonNullElse(parts.group(6), "");
        return TimeForms.parse(iso) == null ? null : iso;
    }

    /** Returns the {@link #dateTime} of a text, and any other text as it is. */
    static String normalized(String text) {
        return Objects.requireNonNullElse(dateTime(text), text);
    }

    static boolean isTime(String text, TimeType type) {
        return type == TimeType.TIME ? isUndated(text) : dateTime(text) != null;
    }

    static void require(String text, TimeType type) {
        if (!isTime(text, type)) {
            throw new CorrosionException("the text '" + Texts.shortened(text, MAX_SHOWN) + "' is no value for a " + type
                    + " column; write one such as "
                    + (type == TimeType.TIME
                            ? "'08:30:00'"
                            : "'2026-03-01', '2026-03-01 08:30:00' or '2026-03-01T08:30:00Z'")
                    + ". To compare the stored text, write CAST(column AS TEXT)");
        }
    }

    /** Returns whether a literal is one with which {@link TimeSql} separates the forms of times. */
    static boolean isSeparator(String literal) {
        return literal.length() <= "'-'".length() || literal.equals("'0000-'");
    }

    static List<String> texts(List<? extends @Nullable Object> values) {
        List<String> texts = new ArrayList<>(values.size());
        for (Object value : values) {
            if (value instanceof String text
                    && (text.indexOf('-', 1) > 0 || !MILLISECONDS.matcher(text).matches())) {
                texts.add(text);
            }
        }
        return texts;
    }

    /**
     * Returns whether SQLite gets these values as they are, when one assignment, comparison or list brings them to a column.
     *
     * <p>A client binds a Java time as the list of all forms that rows may have. These must not be read as times of their own, since the
     * form of an instant that has a space would become a local time. Such a list always has the sortable forms too.
     */
    public static boolean areStored(List<? extends @Nullable Object> values, TimeType type, boolean isCompared) {
        List<String> texts = texts(values);
        if (!isCompared || texts.isEmpty()) {
            return texts.stream().allMatch(text -> isSortable(text, type));
        }
        // A local time must also find instants, and a client compares a time of day with a column of any type.
        Predicate<String> isEnough = text -> type == TimeType.TIME
                ? isSortable(text, type)
                : isUndated(text)
                        || (type == TimeType.DATE && isSortable(text, type))
                        || ((type == TimeType.TIMESTAMP || texts.size() > 1)
                                && text.endsWith("Z")
                                && isSortable(text, TimeType.TIMESTAMP));
        if (texts.size() == 1) {
            return isEnough.test(texts.get(0));
        }
        Set<String> all = new HashSet<>(texts);
        return texts.stream().anyMatch(isEnough)
                && texts.stream().allMatch(text -> isForeign(text) || all.contains(TimeForms.converted(text)));
    }

    /** Returns whether a text has a space or an offset. */
    private static boolean isForeign(String text) {
        return text.indexOf(' ') > 0 || text.indexOf('+') > 0 || text.indexOf('-', DAY_LENGTH) > 0;
    }

    private static boolean isSortable(String text, TimeType type) {
        if (type == TimeType.DATE) {
            return (text.length() == DAY_LENGTH || text.startsWith("Y")) && TimeForms.parse(text + "T00:00") != null;
        }
        return (type == TimeType.TIME) == isUndated(text)
                && TimeForms.converted(text).equals(text)
                && !TimeForms.isDay(text)
                && TimeForms.parse(text) != null;
    }

    /** Returns whether a text is a time of day or a duration. */
    private static boolean isUndated(String text) {
        return (text.indexOf(':') == 2 || text.startsWith("P")) && TimeForms.parse(text) != null;
    }
}
