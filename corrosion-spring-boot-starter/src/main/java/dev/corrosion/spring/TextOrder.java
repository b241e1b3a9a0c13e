package dev.corrosion.spring;

import dev.corrosion.Row;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import java.time.DayOfWeek;
import java.time.Month;
import java.time.Period;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a result that SQL has sorted by texts whose values have another order, such as {@code APRIL} before {@code JANUARY}. The node
 * sees only texts, so it takes the Java type of a result to tell.
 *
 * @param types gives the Java type of a column by its name; null if none gets it
 * @param sorted the names in lower case and the positions of the columns by which the query sorts, or of which it takes the extreme
 */
record TextOrder<T>(RowMapper<T> mapper, Function<String, @Nullable Class<?>> types, Set<String> sorted)
        implements RowMapper<T> {

    static boolean concerns(@Nullable Class<?> type) {
        return type == Month.class || type == DayOfWeek.class || type == Period.class;
    }

    static Set<String> sortedColumns(String query) {
        Set<String> sorted = new HashSet<>();
        try {
            ParsedSql sql = ParsedSql.of(query);
            if (sql.tree() instanceof Select select && select.terms().get(0) instanceof Select.Core core) {
                select.order().forEach(key -> sorted.add(name(sql, key.value())));
                for (Select.Result result : core.results()) {
                    if (result instanceof Select.ResultColumn column
                            && (isExtreme(column.value()) || sorted.contains(name(sql, column.value())))) {
                        sorted.add(column.alias() == null ? name(sql, column.value()) : SqlNames.lower(column.alias()));
                    }
                }
            }
        } catch (UnknownSyntaxException e) {
            return Set.of(); // the node reports what is wrong
        }
        return sorted;
    }

    private static String name(ParsedSql sql, Expr value) {
        return SqlNames.lower(value.bare() instanceof Expr.Name name ? name.column() : sql.text(value));
    }

    private static boolean isExtreme(Expr value) {
        return value.bare() instanceof Expr.Call call
                && (SqlNames.same(call.name(), "min") || SqlNames.same(call.name(), "max"));
    }

    @Override
    public T map(Row row) {
        return mapper.map(checked(row));
    }

    Row checked(Row row) {
        List<String> columns = row.columns();
        for (int i = 0; i < columns.size(); i++) {
            String column = columns.get(i);
            boolean isSorted = sorted.contains(SqlNames.lower(column)) || sorted.contains(Integer.toString(i + 1));
            Class<?> type = isSorted ? types.apply(column) : null;
            // Numbers sort rightly, and so may the digits that a converter of the application stores.
            if (type != null && concerns(type) && row.get(i) instanceof String text && text.matches("[A-Z].*")) {
                throw new RowMappingException("The query sorts " + column
                        + " by the alphabet, which is not the order of a " + type.getSimpleName()
                        + "; store a number in an INTEGER column, or sort by a CASE that gives one");
            }
        }
        return row;
    }
}
