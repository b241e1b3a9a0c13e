package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.StoredTimes;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.values.internal.TimeForms;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.function.UnaryOperator;
import org.sqlite.Function;

/** The SQL functions for the forms of times. Unless said otherwise, each returns a value that is no time as it is. */
public final class TimeRoutines {

    /**
     * Returns the sortable form of a time that is written. With a second argument, the sortable form is that of the second. Stored
     * triggers call both.
     */
    static final String WRITTEN = "corrosion_time";

    /** Returns the day of a time, as {@link #LOCAL} has it. */
    static final String WRITTEN_DAY = "corrosion_day";

    /** Returns the sortable form. Users convert a column with it. */
    static final String SORTABLE = "sortable_time";

    /** Returns the form of an instant for a date and time. One without a zone counts as UTC. */
    static final String INSTANT = "time_as_instant";

    /** Returns the form of a local date and time. One with a zone is read in that of this process. */
    static final String LOCAL = "time_as_local";

    /** Like {@link #INSTANT}, but a date, or a time without a zone and without SQLite's space, is in the zone of this process. */
    static final String ZONED = "time_as_zoned";

    /** Returns the form of its instant for a local time, so that it sorts among instants, and among local times as before. */
    static final String SORT_KEY = "time_sort_key";

    /** Puts the {@link #ZONED} form in front of a text, so that {@code min} and {@code max} choose by value. */
    static final String RANKED = "time_with_rank";

    /** Undoes {@link #RANKED}. */
    static final String UNRANKED = "time_without_rank";

    /** Returns the old form for a sortable one, and the reverse. */
    static final String OTHER = "time_in_other_form";

    /** Returns a text of the application as {@link TimeTexts#dateTime} reads it. */
    static final String OF_TEXT = "time_of_text";

    /** Returns a JSON array with a text, and the forms of the time that it is for {@link #OF_TEXT}. */
    static final String FORMS = "time_forms";

    /** Like {@link #FORMS}, but an instant is equal to the local time in the zone of this process, and not to that in UTC. */
    static final String FORMS_IN_ZONE = "time_forms_in_zone";

    /** Refuses the text of a time. */
    static final String NUMBER = "time_as_number";

    /** What follows the day in the sortable form of midnight. */
    private static final String MIDNIGHT = TimeForms.ZEROS.substring(TimeForms.ZEROS.indexOf('T'));

    private TimeRoutines() {}

    public static void install(Connection connection) throws SQLException {
        create(connection, WRITTEN, TimeForms::converted);
        Function.create(connection, WRITTEN, new OfSecond(), 2, Function.FLAG_DETERMINISTIC);
        create(connection, SORTABLE, TimeForms::converted);
        create(connection, INSTANT, text -> {
            String form = dateTime(text);
            return isLocal(form) ? form + "Z" : form;
        });
        create(connection, LOCAL, TimeRoutines::local);
        create(connection, ZONED, TimeRoutines::zoned);
        create(connection, RANKED, text -> zoned(text).replace('\t', ' ') + '\t' + text);
        create(connection, UNRANKED, text -> text.substring(text.indexOf('\t') + 1));
        create(connection, WRITTEN_DAY, TimeRoutines::day);
        create(connection, OF_TEXT, TimeTexts::normalized);
        create(connection, SORT_KEY, TimeRoutines::sortKey);
        create(connection, OTHER, TimeRoutines::other);
        create(connection, FORMS, text -> forms(text, time -> time));
        create(
                connection,
                FORMS_IN_ZONE,
                text -> forms(text, time -> time instanceof Instant at ? new TimeForms.Stamp(at) : time));
        create(connection, NUMBER, text -> {
            if (TimeForms.isDay(text) || TimeForms.parse(text) != null) {
                throw new DateTimeException(TimeSql.noNumber(text));
            }
            return text;
        });
    }

    private static String forms(String text, UnaryOperator<Object> meaning) {
        Object time = TimeForms.parse(TimeTexts.normalized(text));
        return time == null
                ? "[]"
                : "[\"" + text.strip() + "\",\"" + String.join("\",\"", StoredTimes.all(meaning.apply(time))) + "\"]";
    }

    private static String dateTime(String text) {
        return TimeForms.converted(TimeForms.isDay(text) ? text + MIDNIGHT : text);
    }

    /** Returns whether a sortable form is that of a date and time without a zone. */
    private static boolean isLocal(String form) {
        int day = form.length() - MIDNIGHT.length();
        return form.startsWith("T", day) && TimeForms.isDay(form.substring(0, day));
    }

    private static String zoned(String text) {
        String form = dateTime(text);
        return isLocal(form) && TimeForms.parse(form) instanceof LocalDateTime local
                ? TimeForms.sortable(StoredTimes.zoned(local))
                : form;
    }

    private static String sortKey(String text) {
        if (text.endsWith("Z")
                || !(TimeForms.parse(TimeForms.isDay(text) ? text + MIDNIGHT : text) instanceof LocalDateTime local)) {
            return text;
        }
        ZoneOffsetTransition change = ZoneId.systemDefault().getRules().getTransition(local);
        // A time that the clocks skip would otherwise follow later ones.
        return change != null && change.isGap()
                ? TimeForms.sortable(change.getInstant().minusNanos(1)) + text
                : TimeForms.sortable(StoredTimes.zoned(local));
    }

    private static String day(String text) {
        String form = local(text);
        return isLocal(form) ? form.substring(0, form.length() - MIDNIGHT.length()) : text;
    }

    private static String local(String text) {
        String form = dateTime(text.replace(' ', 'T'));
        return form.endsWith("Z") && TimeForms.parse(form) instanceof Instant instant
                ? TimeForms.sortable(StoredTimes.local(instant))
                : form;
    }

    private static String other(String text) {
        String sortable = TimeForms.converted(text);
        Object time = sortable.equals(text) ? TimeForms.parse(text) : null;
        return time == null ? sortable : time.toString();
    }

    private static void create(Connection connection, String name, UnaryOperator<String> body) throws SQLException {
        Function.create(connection, name, new OfText(body), 1, Function.FLAG_DETERMINISTIC);
    }

    private static final class OfText extends ValueFunction {
        private final UnaryOperator<String> body;

        OfText(UnaryOperator<String> body) {
            this.body = body;
        }

        @Override
        protected void xFunc() throws SQLException {
            try {
                Object value = value(0);
                answer(value instanceof String text ? body.apply(text) : value);
            } catch (DateTimeException e) {
                error(e.getMessage());
            }
        }
    }

    private static final class OfSecond extends Function {

        @Override
        protected void xFunc() throws SQLException {
            String text = value_text(1);
            // A text with a space and no zone may be in UTC or local, so what is calculated from it keeps that form.
            boolean kept = text == null || (text.indexOf(' ') >= 0 && !text.endsWith("Z"));
            result(kept ? text : TimeForms.converted(text.replace(' ', 'T')));
        }
    }
}
