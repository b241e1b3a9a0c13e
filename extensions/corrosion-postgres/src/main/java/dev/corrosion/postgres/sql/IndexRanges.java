package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.DATE;
import static dev.corrosion.postgres.type.PgType.NUMERIC;

import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Types;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets SQLite find times with an index, although that has the order of their stored forms. Whatever its offset, a text
 * begins with a day near its time, so a range of days is added to the exact condition. Times that are stored as numbers
 * come before all texts, and are always looked at. A number that is converted for a comparison gets a range too.
 */
final class IndexRanges {
    private static final String FIRST = "''";
    private static final String LAST = "'a'";

    private final ExpressionEmitter expressions;

    IndexRanges(ExpressionEmitter expressions) {
        this.expressions = expressions;
    }

    /** Writes a condition. The sorted columns are those that get a range afterwards. */
    String condition(Expr condition, List<Expr.Column> sorted) {
        List<String> parts = new ArrayList<>();
        Map<Expr.Column, String[]> bounds = bounds(condition, parts);
        bounds.forEach((column, ends) -> parts.add('(' + texts(column, ends) + numbers(column) + ')'));
        List<Expr.Column> times = Lists.concat(sorted, List.copyOf(bounds.keySet()));
        terms(condition).forEach(term -> {
            // SQLite assumes ten rows for a value at the start of an index, and would not look for the days among them
            boolean leads = term.parts().stream()
                    .anyMatch(part -> part.plain() instanceof Expr.Column column
                            && times.stream()
                                    .anyMatch(time -> time.source().equals(column.source())
                                            && time.index().contains(column.name())));
            parts.add(leads ? "likelihood(" + expressions.value(term) + ",0.01)" : expressions.value(term));
        });
        return ExpressionEmitter.chain(parts, Op.AND);
    }

    private static Stream<Expr> terms(Expr condition) {
        return condition.is(Op.AND) ? condition.parts().stream().flatMap(IndexRanges::terms) : Stream.of(condition);
    }

    /** Returns the first and last day for columns of times, and adds the other ranges to the parts. */
    private Map<Expr.Column, String[]> bounds(Expr condition, List<String> parts) {
        Map<Expr.Column, String[]> bounds = new LinkedHashMap<>();
        terms(condition).forEach(term -> collect(term, parts, bounds));
        return bounds;
    }

    private void collect(Expr condition, List<String> parts, Map<Expr.Column, String[]> bounds) {
        if (condition.is(Op.OR)) {
            List<Map<Expr.Column, String[]>> branches =
                    Lists.map(condition.parts(), part -> bounds(part, new ArrayList<>()));
            for (Expr.Column column : branches.get(0).keySet()) {
                List<String> days = branches.stream()
                        .map(branch -> branch.get(column))
                        .filter(Objects::nonNull)
                        .map(ends -> texts(column, ends))
                        .toList();
                if (days.size() == branches.size()) {
                    parts.add('(' + ExpressionEmitter.chain(days, Op.OR) + numbers(column) + ')');
                }
            }
        } else if (condition instanceof Expr.Comparison test
                && !test.operator().equals("<>")
                && !test.operator().equals("is")) {
            Expr left = Comparisons.items(test.left()).get(0);
            Expr right = Comparisons.items(test.right()).get(0);
            char sign = test.operator().charAt(0);
            bound(left, right, sign, parts, bounds);
            bound(right, left, sign == '<' ? '>' : sign == '>' ? '<' : sign, parts, bounds);
        } else if (condition.is(Op.IN_ARRAY)
                && Types.TIMES.contains(condition.parts().get(0).type())) {
            Expr.Column column = indexed(condition.parts().get(0));
            Expr array = condition.parts().get(1);
            if (column != null && !array.contains(part -> isUnfit(part, column))) {
                String rows = "(value) FROM json_each(" + expressions.value(array) + "))";
                bounds.put(
                        column,
                        new String[] {day("(SELECT min" + rows, -16, FIRST), day("(SELECT max" + rows, 40, LAST)});
            }
        }
    }

    private void bound(Expr value, Expr other, char sign, List<String> parts, Map<Expr.Column, String[]> bounds) {
        boolean cast = value instanceof Expr.Call call && call.routine().name().matches("::(timestamp.*|float8)");
        Expr inner = cast ? value.parts().get(0) : value;
        Expr.Column column = indexed(inner);
        if (column == null || other.contains(part -> isUnfit(part, column))) {
            return;
        }
        if (Types.TIMES.contains(inner.type())) {
            String[] ends = bounds.computeIfAbsent(column, key -> new String[] {FIRST, LAST});
            String time = expressions.value(other);
            int hours = cast ? 32 : value.type() == DATE ? 0 : 16;
            ends[0] = sign == '<' ? ends[0] : day(time, -hours, FIRST);
            ends[1] = sign == '>' ? ends[1] : day(time, hours + 24, LAST);
        } else if (Types.NUMBERS.contains(column.type())
                && (cast || (value.type() == NUMERIC && ExpressionEmitter.number(other) == null))) {
            String number = expressions.value(other);
            String near = '(' + number + "*(1-1e-14)," + number + "*(1+1e-14))";
            parts.add(expressions.value(column)
                    + (sign == '=' ? " BETWEEN min" + near + " AND max" : sign == '<' ? "<=max" : ">=min")
                    + near);
        }
    }

    /** A bound is the same for all rows, and has no comparison, whose collation SQLite would apply to the column. */
    private static boolean isUnfit(Expr part, Expr.Column column) {
        return part.isRandom()
                || part instanceof Expr.Comparison
                || part instanceof Expr.Aggregate
                || (part instanceof Expr.Operation && !part.is(Op.RELABEL) && !part.is(Op.COALESCE))
                || (part instanceof Expr.Column used && used.source().equals(column.source()));
    }

    private static Expr.@Nullable Column indexed(Expr value) {
        return value.raw() instanceof Expr.Column column && !column.index().isEmpty() ? column : null;
    }

    private static String day(String time, int hours, String otherwise) {
        return "coalesce(date(substr(" + time + ",1,19),'" + hours + " hours')," + otherwise + ')';
    }

    private String texts(Expr.Column column, String... ends) {
        String name = expressions.value(column);
        return "unlikely(" + name + ">=" + ends[0] + ") AND unlikely(" + name + '<' + ends[1] + ')';
    }

    private String numbers(Expr.Column column) {
        return " OR " + texts(column, "-9e999", FIRST);
    }

    /**
     * Returns the WHERE clause of a query. If that wants only the earliest or latest rows of a table, they are limited to
     * the days near those that come first in the index.
     */
    String where(Query.Select select, String from) {
        Expr where = select.where();
        Expr limit = select.range().limit();
        Expr offset = select.range().offset();
        Query.Groups groups = select.groups();
        List<Expr> values =
                Lists.concat(select.values(), Lists.map(select.range().order(), Expr.Order::value));
        Expr.Order first = null;
        if (groups == null && !select.range().order().isEmpty()) {
            first = select.range().order().get(0);
        } else if (new Query.Groups(List.of(), null).equals(groups)
                && values.size() == 1
                && values.get(0) instanceof Expr.Aggregate call
                && call.filter() == null
                && call.name().matches("min|max")) {
            first = new Expr.Order(call.arguments().get(0), call.name().equals("max"), false);
            limit = Expr.of(0);
        }
        Expr.Column column = first == null ? null : indexed(first.value());
        values.addAll(Lists.optional(where));
        if (first == null
                || column == null
                || limit == null
                || select.distinct()
                || !Types.TIMES.contains(column.type())
                || !(select.from() instanceof Query.Table table
                        && table.source().equals(column.source()))
                || values.stream()
                        .anyMatch(value -> value.contains(part -> Grouping.isWindow(part) || part.isRandom()))) {
            return where == null ? "" : " WHERE " + condition(where, List.of());
        }
        String name = expressions.value(column);
        String and = where == null ? " WHERE " : " WHERE " + condition(where, List.of(column)) + " AND ";
        String count = "CAST(" + expressions.value(limit) + (offset == null ? "" : '+' + expressions.value(offset))
                + " AS INTEGER)";
        String last = "(SELECT substr(" + name + ",1,10)" + from + and + name + ">=" + FIRST + " ORDER BY " + name
                + (first.descending() ? " DESC" : "") + " LIMIT 1 OFFSET " + count + ')';
        String range = first.descending()
                ? texts(column, day(last, -48, FIRST), LAST)
                : texts(column, FIRST, day(last, 72, LAST));
        return and
                + '('
                + range
                + numbers(column)
                + (column.notNull() ? "" : " OR likelihood(" + name + " IS NULL,0.001)")
                + ')';
    }
}
