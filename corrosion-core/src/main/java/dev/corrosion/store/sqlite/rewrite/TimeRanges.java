package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /**
     * A time at which a range begins or ends.
     *
     * @param time SQL for its sortable form
     * @param withOffsets SQL for the instant with which rows with offsets are compared; null if none are expected
     * @param constant whether these have no names, which a probe would take for its own columns
     */
    record Bound(String time, @Nullable String withOffsets, boolean constant) {}

    private final TypedSql sql;
    private final Edits edits;
    private final Expr operand;
    private final String left;
    private final @Nullable Reference column;

    /** @param operand has the times of the rows */
    TimeRanges(TypedSql sql, Edits edits, Expr operand) {
        this.sql = sql;
        this.edits = edits;
        this.operand = operand;
        this.left = edits.operand(operand);
        this.column = sql.column(operand);
    }

    /** Returns the comparison with a marked bound; null if it is right as it stands. */
    @Nullable String marked(Operator operator, Expr.Call mark) {
        // The time follows a call and the text for its absence.
        String time =
                edits.text(mark.arguments().get(Math.max(0, mark.arguments().size() - 2)));
        Bound bound = new Bound(time, sql.mark(mark).equals(TimeSql.BOUND_WITHOUT_OFFSETS) ? time : null, true);
        boolean upper = operator == Operator.LESS;
        String plain = column == null || !mayHaveIndex() ? null : upper ? left + " < " + end(bound) : start(bound);
        if (column == null || !isSortedWithoutZone(column.scope())) {
            return plain != null || upper ? plain : from(edits.text(mark));
        }
        String sorted = withoutZone(left) + (upper ? " < " + end(bound) : " >= " + firstText(bound, true));
        return plain == null ? sorted : sorted + " AND " + plain;
    }

    /**
     * Returns SQL that is true if a row has this very text, for a comparison that may select the page after that row; otherwise null. Such
     * a query has a limit, is sorted by the column, and excludes the bound in that direction.
     */
    @Nullable String startsPage(Operator operator, String text) {
        String table = column == null ? null : column.table();
        Expr where = column == null || !column.scope().hasLimit ? null : column.scope().where;
        if (column == null || table == null || where == null || sql.isMixed(sql.type(operand))) {
            return null;
        }
        boolean isPage = column.scope().order.stream()
                .filter(key -> isColumn(sql.aliased(key.value())))
                .map(key -> key.descending() ? Operator.LESS : Operator.GREATER)
                .filter(next -> operator == Operator.EQUAL || operator.sql().matches(next.sql() + "=?"))
                .anyMatch(next -> where.all(Expr.Binary.class).stream()
                        .anyMatch(test -> test.operator() == next
                                && test.left().row().stream().anyMatch(this::isColumn)));
        String searched = isPage ? probe(false, name -> name + " = " + text) : null;
        return searched != null || !isPage
                ? searched
                : "EXISTS (SELECT 1 FROM main." + SqlNames.quote(table) + " WHERE "
                        + SqlNames.quote(column.column().name()) + " = " + text + ")";
    }

    private boolean isColumn(Expr value) {
        Reference other = sql.column(value);
        return other != null
                && column != null
                && other.isOfSameRow(column)
                && other.column().name().equals(column.column().name());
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
        return sql.mayHaveIndex(operand);
    }

    /** Only in this way do instants in several forms sort by value, so a poller may have an index on it. */
    private static String withoutZone(String column) {
        return "rtrim(" + column + ", 'Z')";
    }

    private boolean isSortedWithoutZone(Scope scope) {
        return !scope.order.isEmpty()
                && scope.order.get(0).value() instanceof Expr.Call call
                && SqlNames.same(call.name(), "rtrim")
                && call.arguments().size() == 2
                && sql.parsed.text(call.arguments().get(0)).equalsIgnoreCase(sql.parsed.text(operand))
                && "'Z'".equals(sql.literal(call.arguments().get(1)));
    }

    /** Returns the text from which an index is read, which may be that on the column {@link #withoutZone}. */
    private String firstText(Bound calculated, boolean trimmed) {
        return once(calculated, bound -> firstOfAnyForm(bound, trimmed));
    }

    /** SQLite would call the functions of a calculated time for each place that has it, which takes longer than the search. */
    private static String once(Bound bound, Function<Bound, String> text) {
        String offsets = bound.withOffsets();
        if (!bound.constant() || !bound.time().contains("time_as_")) {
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
        return index != null && sql.catalog.keys(index.table()).has(index.name()) ? index.probe(condition) : null;
    }

    /** Returns SQL that asks an index for a row that the WHERE may select; null if none can tell that by one search. */
    private @Nullable String probe(boolean trimmed, UnaryOperator<String> condition) {
        String table = column == null ? null : column.table();
        if (column == null || table == null) {
            return null;
        }
        Map<String, String> fixed = fixedColumns(column);
        String name = column.column().name();
        boolean searched = sql.catalog.keys(table).indexes().stream().anyMatch(index -> {
            int position = index.columns().indexOf(trimmed ? "" : name);
            return !index.partial()
                    && position >= 0
                    && fixed.keySet().containsAll(index.columns().subList(0, position));
        });
        List<String> all = new ArrayList<>(fixed.values());
        all.add(condition.apply(trimmed ? withoutZone(SqlNames.quote(name)) : SqlNames.quote(name)));
        return searched
                ? "EXISTS (SELECT 1 FROM main." + SqlNames.quote(table) + " WHERE " + String.join(" AND ", all) + ")"
                : null;
    }

    /** Returns the columns of the same row to which the WHERE gives constant values, each with its condition. */
    private Map<String, String> fixedColumns(Reference time) {
        Map<String, String> fixed = new LinkedHashMap<>();
        Expr where = time.scope().where;
        for (Expr conjunct : where == null ? List.<Expr>of() : where.conjuncts()) {
            Expr test = conjunct.bare();
            boolean isEquality = (test instanceof Expr.Binary equal && equal.operator() == Operator.EQUAL)
                    || (test instanceof Expr.In in && !in.negated());
            Expr name = isEquality ? (Expr) test.children().get(0) : test;
            Reference other = isEquality ? sql.column(name) : null;
            if (other != null
                    && other.isOfSameRow(time)
                    && sql.type(name).time() == null
                    && isConstant(test.children().get(1))) {
                fixed.put(
                        other.column().name(),
                        SqlNames.quote(other.column().name()) + " "
                                + edits.text(name.span().end(), test.span().end()));
            }
        }
        return fixed;
    }

    private boolean isConstant(Node values) {
        return values.all(Node.class).stream()
                .allMatch(part -> part instanceof Expr.Parameter
                        || part instanceof Expr.Literal
                        || part instanceof Expr.Parentheses
                        || (part instanceof Expr.Name truth
                                && !sql.references.containsKey(truth)
                                && sql.type(truth).equals(ValueType.INTEGER)));
    }
}
