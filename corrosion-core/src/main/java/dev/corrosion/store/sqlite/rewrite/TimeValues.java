package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.TimeType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the expressions of a text whose value is a time that SQLite or Corrosion has formatted. A text of the application is none,
 * whatever it looks like. Each method that finds one is called just after its last token.
 */
final class TimeValues {

    enum Kind {
        /** A date and time of SQLite's functions. */
        SQLITE,
        /** A time of day of SQLite's functions. */
        OF_DAY,
        /** A date and time that Corrosion has calculated. */
        CALCULATED,
        /** Any kind of time that is given to {@link TimeRoutines#WRITTEN}. */
        WRITTEN
    }

    /** The value is SQL for the time with all its digits, and with a zone if it is an instant. */
    record Time(int first, int last, Kind kind, String value) {}

    private record Span(int first, int last) {}

    private static final String NOW = "(datetime('subsec') || 'Z')";
    private static final Set<String> CHOICES = words("coalesce ifnull nullif min max iif if");
    private static final Set<String> OF_MILLISECONDS = words("sum abs ceil ceiling floor trunc");
    private static final Set<String> ISO_FORMATS =
            Set.of("'%Y-%m-%dT%H:%M:%fZ'", "'%Y-%m-%dT%H:%M:%SZ'", TimeSql.INSTANT_FORMAT);

    private final EditedSql sql;
    private final Rewrite rewrite;

    /** The times that each expression may pass on, in the order of the text. */
    private final Map<Span, List<Time>> found = new HashMap<>(0);

    private final List<Time> written = new ArrayList<>(0);

    private final Set<Span> dates = new HashSet<>(0);

    TimeValues(EditedSql sql, Rewrite rewrite) {
        this.sql = sql;
        this.rewrite = rewrite;
    }

    List<Time> of(int first, int last) {
        return found.isEmpty() ? List.of() : found.getOrDefault(new Span(first, last), List.of());
    }

    List<Time> of(Operand value) {
        return of(value.first(), value.last());
    }

    /** Returns the time that is all of an expression, apart from parentheses. */
    @Nullable Time only(int first, int last) {
        List<Time> times = of(first, last);
        if (times.size() != 1) {
            return null;
        }
        for (int i = first; i < times.get(0).first(); i++) {
            if (!sql.word(i).equals("(")) {
                return null;
            }
        }
        return times.get(0);
    }

    /** Returns whether an expression is {@code CURRENT_DATE}, or a parameter that was marked with {@link TimeSql#DATE}. */
    boolean isDate(int first, int last) {
        return dates.contains(new Span(first, last));
    }

    /** Returns whether a user has formatted a time as an instant, so that no offsets are expected beside it. */
    boolean isLikeInstant(Time time) {
        return sql.word(time.first()).equals("STRFTIME")
                && !sql.token(time.first() + 2).text().equals(TimeSql.INSTANT_FORMAT);
    }

    List<Time> writtenSince(int token) {
        return written.stream().filter(time -> time.first() >= token).toList();
    }

    /** Returns an expression with other SQL for its times. */
    String text(int first, int last, Function<Time, String> replacement) {
        StringBuilder text = new StringBuilder();
        int next = first;
        for (Time time : of(first, last)) {
            text.append(sql.text(next, time.first() - 1))
                    .append(' ')
                    .append(replacement.apply(time))
                    .append(' ');
            next = time.last() + 1;
        }
        return text.append(sql.text(next, last)).toString().strip();
    }

    /** Returns an expression as a column stores it, which may convert each of its times further. */
    String stored(Operand value, UnaryOperator<String> column) {
        return text(value.first(), value.last(), time -> {
            String text = sql.text(time.first(), time.last());
            return column.apply(
                    switch (time.kind()) {
                        case SQLITE -> TimeRoutines.WRITTEN + "(" + text + ", " + time.value() + ")";
                        case OF_DAY, CALCULATED -> TimeRoutines.WRITTEN + "(" + text + ")";
                        case WRITTEN -> text;
                    });
        });
    }

    /** A subscription refuses the present, and names it as it is written. */
    void keyword(int first) {
        String local = TimeRoutines.LOCAL + NOW;
        switch (rewrite.isSubscribed() ? "" : sql.word(first)) {
            case "CURRENT_TIMESTAMP" -> add(first, Kind.SQLITE, NOW);
            case "CURRENT_DATE" -> {
                sql.replace(first, first, "substr(" + local + ", 1, 10)");
                dates.add(new Span(first, first));
            }
            case "CURRENT_TIME" -> {
                sql.replace(first, first, "substr(" + local + ", 12, 8)");
                add(first, Kind.OF_DAY, sql.text(first, first));
            }
            default -> {}
        }
    }

    /** Returns the type of a name that is no column. */
    ValueType typeOfKeyword(int token) {
        String word = sql.word(token);
        return ValueType.of(word.startsWith("CURRENT_") ? TimeType.of(word.substring("CURRENT_".length())) : null);
    }

    /** Corrects the type of a call, which is otherwise that of its argument or unknown. */
    static Operand typed(String function, Operand call) {
        if (function.equals("date")) {
            return new Operand(call.first(), call.last(), ValueType.of(TimeType.DATE));
        }
        return call.type().time() != null && OF_MILLISECONDS.contains(function)
                ? new Operand(call.first(), call.last(), ValueType.OTHER)
                : call;
    }

    /**
     * Called for a column of a result. The present gets its zone, since a {@code Timestamp} would read it as a local time.
     *
     * @return whether the column is a keyword for the present that has been replaced
     */
    boolean returned(Operand value) {
        boolean present = value.first() == value.last()
                && sql.word(value.first()).equals("CURRENT_TIMESTAMP")
                && !of(value).isEmpty();
        if (present) {
            sql.replace(value.first(), value.last(), TimeRoutines.SORTABLE + NOW);
        }
        return value.first() == value.last()
                && sql.word(value.first()).startsWith("CURRENT_")
                && value.digits() == null
                && sql.isEdited(value.first(), value.last());
    }

    /** Notes an expression whose value is that of one of its parts. */
    void choice(int first, List<Operand> parts) {
        if (!found.isEmpty()) {
            List<Time> times = parts.stream().flatMap(part -> of(part).stream()).toList();
            found.put(new Span(first, sql.at - 1), times);
        }
    }

    void function(int first, String name, List<Operand> arguments) {
        int count = arguments.size();
        sql.dependsOnTexts |= name.equals("strftime")
                || name.equals("datetime")
                || (name.equals("coalesce") && sql.token(sql.at - 2).kind() == SqlToken.Kind.LITERAL);
        if (name.equals("coalesce") && count == 2 && is(arguments.get(1), TimeSql.WRITTEN)) {
            written(first, arguments.get(0).number(sql));
        } else if (name.equals("coalesce") && count == 2 && is(arguments.get(1), TimeSql.WRITTEN_IN_UTC)) {
            written(first, arguments.get(0).number(sql));
            add(first, Kind.WRITTEN, "replace(" + arguments.get(0).number(sql) + ", 'Z', '+00:00')");
        } else if (name.equals("coalesce") && count == 2 && is(arguments.get(1), TimeSql.DATE)) {
            sql.replace(first, sql.at - 1, arguments.get(0).number(sql));
            dates.add(new Span(first, sql.at - 1));
        } else if (name.equals("coalesce") && count == 3 && is(arguments.get(2), TimeSql.WRITTEN)) {
            writtenJson(first, arguments.get(0).number(sql), arguments.get(1).number(sql));
        } else if (name.equals(TimeRoutines.WRITTEN) && count == 1) {
            written(first, arguments.get(0).number(sql));
        } else if (name.equals("datetime")) {
            add(first, Kind.SQLITE, dateTime(arguments));
        } else if (name.equals("time")) {
            add(first, Kind.OF_DAY, sql.text(first, sql.at - 1));
        } else if (name.equals(TimeRoutines.INSTANT)
                || name.equals(TimeRoutines.LOCAL)
                || (name.equals("strftime")
                        && count > 0
                        && ISO_FORMATS.contains(arguments.get(0).number(sql)))) {
            add(first, Kind.CALCULATED, sql.text(first, sql.at - 1));
        } else if (CHOICES.contains(name) && count > 0) {
            choice(first, name.endsWith("if") && !name.equals("nullif") ? arguments.subList(1, count) : arguments);
        }
    }

    /** It is no time itself, but its times may reach a key. */
    private void writtenJson(int first, String old, String sortable) {
        String json = "coalesce(" + sortable + ", " + old + ")"; // both parameters are bound
        sql.replace(first, sql.at - 1, json);
        written.add(new Time(first, sql.at - 1, Kind.WRITTEN, json));
    }

    private void written(int first, String time) {
        sql.replace(first, sql.at - 1, TimeRoutines.WRITTEN + "(" + time + ")");
        add(first, Kind.WRITTEN, time);
        written.addAll(of(first, sql.at - 1));
    }

    /** SQLite returns UTC without saying so. The result has a zone if the time that it begins with has one. */
    private String dateTime(List<Operand> arguments) {
        List<String> texts =
                arguments.stream().map(argument -> argument.number(sql)).toList();
        String all = String.join(", ", texts);
        String words = all.toLowerCase(Locale.ROOT);
        String start = texts.isEmpty() ? "'now'" : texts.get(0).toLowerCase(Locale.ROOT);
        boolean now = start.equals("'now'") || start.startsWith("'subsec") || start.equals("current_timestamp");
        String call = "datetime(" + (texts.isEmpty() ? "'subsec'" : now ? all + ", 'subsec'" : all) + ")";
        String local = "replace(" + call + ", ' ', 'T')";
        if (words.contains("'localtime'")) {
            return local;
        }
        if (now || words.contains("'utc'")) {
            return "(" + call + " || 'Z')";
        }
        String typed = local + " || iif(" + TimeSql.isLocal(texts.get(0)) + ", '', 'Z')";
        return start.matches("'[^']*'")
                ? "(" + typed + ")"
                : "iif(substr(" + texts.get(0) + ", 11, 1) = ' ', " + call + ", " + typed + ")";
    }

    /** Replaces a CAST to a type of times, of which SQLite would make the year. */
    void cast(int first, Operand value, String type) {
        String name = SqlNames.lower(type).replaceAll("\\s*\\(.*\\)| without time zone", "");
        String text = text(value.first(), value.last(), Time::value);
        String local = TimeRoutines.LOCAL + "(" + text + ")";
        switch (name) {
            case "date" -> sql.replace(first, sql.at - 1, "date(" + local + ")");
            case "time" -> written(first, "substr(" + local + ", -" + "00:00:00.000000000".length() + ")");
            case "timestamp", "datetime", "timestamptz", "timestamp with time zone" -> {
                // Instants are stored in columns of each of these types, so a zone stays.
                String time = "replace(" + text + ", ' ', 'T')";
                sql.replace(first, sql.at - 1, time);
                add(first, Kind.CALCULATED, time);
            }
            default -> {}
        }
    }

    boolean is(Operand value, String literal) {
        return value.first() == value.last() && sql.token(value.first()).text().equals(literal);
    }

    private void add(int first, Kind kind, String value) {
        found.put(new Span(first, sql.at - 1), List.of(new Time(first, sql.at - 1, kind, value)));
    }
}
