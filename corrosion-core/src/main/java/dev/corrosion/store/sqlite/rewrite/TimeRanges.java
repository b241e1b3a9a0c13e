package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.TimeSql;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Gives the bounds of an index for one comparison, so that the index is read from the time on, and not for the days around it.
 * Three old forms lie elsewhere, and each widens the range only if a probe finds such a row:
 *
 * <ul>
 *   <li>A time that SQLite has written with a space sorts before all others of its day.
 *   <li>A time after the year 9999 sorts before all others.
 *   <li>A time with an offset is up to 18 hours away, among the others, so that only an {@link OldTimesIndex} tells of it.
 * </ul>
 */
final class TimeRanges {

    private static final Set<String> END = words("GROUP HAVING WINDOW ORDER LIMIT UNION INTERSECT EXCEPT ON RETURNING");
    private static final Set<String> EQUALS = words("= == IN");
    private static final Set<String> IN_CONSTANTS = words("( ) , TRUE FALSE");
    private static final Set<SqlToken.Kind> CONSTANTS =
            Set.of(SqlToken.Kind.PARAMETER, SqlToken.Kind.LITERAL, SqlToken.Kind.NUMBER);

    /**
     * A time at which a range begins or ends.
     *
     * @param time SQL for its sortable form
     * @param withOffsets SQL for the instant with which rows with offsets are compared; null if none are expected
     * @param constant whether these have no names, which a probe would take for its own columns
     */
    record Bound(String time, @Nullable String withOffsets, boolean constant) {}

    private final EditedSql sql;
    private final Rewrite rewrite;
    private final Scope scope;
    private final int first;
    private final int last;
    private final String left;
    private final @Nullable TableColumnName column;

    /** The conditions of the WHERE that give a column of the table constant values, and these columns. */
    private final List<String> conditions = new ArrayList<>();

    private final Set<String> fixed = new HashSet<>();
    private boolean collected;

    /** The tokens are those of the operand that has the times of the rows. */
    TimeRanges(EditedSql sql, Rewrite rewrite, Scope scope, int first, int last) {
        this.sql = sql;
        this.rewrite = rewrite;
        this.scope = scope;
        this.first = first;
        this.last = last;
        this.left = sql.text(first, last);
        this.column = TableColumnName.at(sql, rewrite, scope, first, last);
    }

    /** Returns the comparison with the marked bound that has these tokens; null if it is right as it stands. */
    @Nullable String marked(String operator, int boundFirst, int boundLast) {
        // The time follows a call and the text for its absence.
        String time = sql.text(closing(boundFirst + 3) + 4, boundLast - 3);
        boolean offsets = sql.token(boundLast - 1).text().equals(TimeSql.BOUND_WITHOUT_OFFSETS);
        Bound bound = new Bound(time, offsets ? time : null, true);
        boolean upper = operator.startsWith("<");
        String plain = column == null || !column.mayHaveIndex(rewrite)
                ? null
                : upper ? left + " < " + end(bound) : start(bound);
        if (column == null || !isSortedWithoutZone()) {
            return plain != null || upper ? plain : from(sql.text(boundFirst, boundLast));
        }
        String sorted = withoutZone(left) + (upper ? " < " + end(bound) : " >= " + firstText(bound, true));
        return plain == null ? sorted : sorted + " AND " + plain;
    }

    /** Returns a condition with which an index is entered at a time. */
    String start(Bound bound) {
        return left + " >= " + firstText(bound, false);
    }

    /** Returns a text that follows all forms of a time. */
    String end(Bound bound) {
        String near = "substr(" + bound.time() + ", 1, " + "2000-01-01T00:00".length() + ") || 'a'";
        return bound.withOffsets() == null ? near : ifOffsets(bound, TimeSql.latest(bound.withOffsets()), near);
    }

    /** Returns a condition that holds for the texts from one on, and for the distant times in their old form. */
    String from(String text) {
        return mayHaveIndex() ? left + " >= " + orDistant(text, false) : orOldDistant(">=", text);
    }

    /** Like {@link #from}, but the condition holds for no other texts. */
    String exactlyFrom(String operator, String text) {
        return (mayHaveIndex() ? left + " " + operator + " " + orDistant(text, false) + " AND " : "")
                + orOldDistant(operator, text);
    }

    private String orOldDistant(String operator, String text) {
        return "(" + left + " " + operator + " " + text + " OR " + TimeSql.isOldDistant(left) + ")";
    }

    /** An OR would keep an index from giving the order. */
    private boolean mayHaveIndex() {
        return column != null
                ? column.mayHaveIndex(rewrite)
                : scope.sources.stream()
                        .map(rewrite::tableOf)
                        .anyMatch(table ->
                                table == null || rewrite.schema().keys(table).isIndexed(""));
    }

    /** Only in this way do instants in several forms sort by value, so a poller may have an index on it. */
    private static String withoutZone(String column) {
        return "rtrim(" + column + ", 'Z')";
    }

    private boolean isSortedWithoutZone() {
        int at = last;
        while (at < sql.size() && !sql.word(at).equals("ORDER") && !sql.word(at).equals("SELECT")) {
            at = closing(at) + 1;
        }
        int end = at + 4 + last - first;
        return sql.word(at + 2).equals("RTRIM")
                && sql.word(end + 3).equals(")")
                && sql.original(at + 4, end).equalsIgnoreCase(sql.original(first, last))
                && sql.token(end + 2).text().equals("'Z'");
    }

    /** Returns the text from which an index is read, which may be that on the column {@link #withoutZone}. */
    private String firstText(Bound calculated, boolean trimmed) {
        return once(calculated, bound -> firstOfAnyForm(bound, trimmed));
    }

    /** SQLite would call the functions of a calculated time for each place that has it, which takes longer than the search. */
    private static String once(Bound bound, Function<Bound, String> text) {
        String offsets = bound.withOffsets();
        if (!bound.constant() || !bound.time().contains(TimeRoutines.LOCAL)) {
            return text.apply(bound);
        }
        // With an OFFSET, SQLite does not put the expressions in place of the names.
        return "(SELECT " + text.apply(new Bound("corrosion_time", offsets == null ? null : "corrosion_instant", true))
                + " FROM (SELECT " + bound.time() + " AS corrosion_time, " + (offsets == null ? "NULL" : offsets)
                + " AS corrosion_instant LIMIT 1 OFFSET 0))";
    }

    private String firstOfAnyForm(Bound bound, boolean trimmed) {
        String near = orSpaces(bound.time(), bound.constant(), trimmed);
        String offsets = bound.withOffsets();
        return orDistant(
                offsets == null
                        ? near
                        : ifOffsets(bound, orSpaces(TimeSql.earliest(offsets), bound.constant(), trimmed), near),
                trimmed);
    }

    private String orSpaces(String time, boolean constant, boolean trimmed) {
        String day = "substr(" + time + ", 1, " + "2000-01-01".length() + ")";
        String spaces = constant
                ? probe(trimmed, name -> name + " >= " + day + " AND " + name + " < " + day + " || 'T'")
                : null;
        // Without its final zeros, the time is a start of each of its forms.
        return spaces == null ? day : "iif(" + spaces + ", " + day + ", rtrim(" + time + ", '0.:Z'))";
    }

    private String orDistant(String text, boolean trimmed) {
        String distant = probeOldForms(TimeSql::isOldDistant);
        distant = distant == null ? probe(trimmed, TimeSql::isOldDistant) : distant;
        return distant == null ? text : "iif(" + distant + ", '+', " + text + ")";
    }

    /** Chooses the wide text unless it is known that no row within reach of the bound has an offset. */
    private String ifOffsets(Bound bound, String wide, String near) {
        String time = bound.withOffsets();
        String offsets = time == null || !bound.constant()
                ? null
                : probeOldForms(name -> name + " >= substr(" + TimeSql.earliest(time) + ", 1, " + "2000-01-01".length()
                        + ") AND " + name + " < " + TimeSql.latest(time));
        return offsets == null ? wide : "iif(" + offsets + ", " + wide + ", " + near + ")";
    }

    /** Returns SQL that asks the {@link OldTimesIndex} of the column for a row; null if there is none. */
    private @Nullable String probeOldForms(UnaryOperator<String> condition) {
        OldTimesIndex index = column == null ? null : column.column().type().origin();
        return index != null && rewrite.schema().keys(index.table()).has(index.name()) ? index.probe(condition) : null;
    }

    /** Returns SQL that asks an index for a row that the WHERE may select; null if none can tell that by one search. */
    private @Nullable String probe(boolean trimmed, UnaryOperator<String> condition) {
        String table = column == null ? null : column.table();
        if (column == null || table == null) {
            return null;
        }
        if (!collected && scope.where >= 0) {
            collect(column, scope.where, sql.size());
        }
        collected = true;
        String name = column.column().name();
        boolean searched = rewrite.schema().keys(table).indexes().stream().anyMatch(index -> {
            int position = index.columns().indexOf(trimmed ? "" : name);
            return !index.partial()
                    && position >= 0
                    && fixed.containsAll(index.columns().subList(0, position));
        });
        List<String> all = new ArrayList<>(conditions);
        all.add(condition.apply(trimmed ? withoutZone(SqlNames.quote(name)) : SqlNames.quote(name)));
        return searched
                ? "EXISTS (SELECT 1 FROM main." + SqlNames.quote(table) + " WHERE " + String.join(" AND ", all) + ")"
                : null;
    }

    /** Reads the conditions that AND joins from a token on. */
    private void collect(TableColumnName column, int first, int limit) {
        List<Integer> ends = new ArrayList<>();
        int at = first;
        for (; at < limit && !END.contains(sql.word(at)) && !sql.word(at).equals(")"); at = closing(at) + 1) {
            if (sql.word(at).equals("OR")
                    || sql.word(at).equals("CASE")
                    || sql.word(at).equals("SELECT")) {
                return;
            }
            if (sql.word(at).equals("AND")) {
                ends.add(at);
            }
        }
        ends.add(Math.min(at, limit));
        int start = first;
        for (int end : ends) {
            if (sql.word(start).equals("(") && closing(start) == end - 1) {
                collect(column, start + 1, end - 1);
            } else if (end - start > 2) {
                equality(column, start, end - 1);
            }
            start = end + 1;
        }
    }

    private void equality(TableColumnName column, int first, int last) {
        int operator = first + (sql.word(first + 1).equals(".") ? 3 : 1);
        for (int i = operator + 1; i <= last; i++) {
            if (!CONSTANTS.contains(sql.token(i).kind()) && !IN_CONSTANTS.contains(sql.word(i))) {
                return;
            }
        }
        TableColumnName other = operator < last && EQUALS.contains(sql.word(operator))
                ? TableColumnName.at(sql, rewrite, scope, first, operator - 1)
                : null;
        if (other != null && other.source().name().equals(column.source().name())) {
            fixed.add(other.column().name());
            conditions.add(SqlNames.quote(other.column().name()) + " " + sql.text(operator, last));
        }
    }

    /** Returns the parenthesis that closes this token, or else the token. */
    private int closing(int token) {
        int at = token;
        for (int depth = sql.word(at).equals("(") ? 1 : 0; depth > 0 && at < sql.size(); ) {
            at++;
            depth += sql.word(at).equals("(") ? 1 : sql.word(at).equals(")") ? -1 : 0;
        }
        return at;
    }
}
