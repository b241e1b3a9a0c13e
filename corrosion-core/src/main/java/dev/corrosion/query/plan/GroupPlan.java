package dev.corrosion.query.plan;

import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Plan for queries with GROUP BY: the groups to which a changed row belonged or belongs are queried again.
 *
 * @param rows plan for the grouped rows, whose columns are the expressions of GROUP BY
 * @param all statement for all groups. It selects the result columns, the expressions of GROUP BY, and those of ORDER BY
 * @param one statement for one group, whose expressions have the values of the last parameters
 * @param columns number of result columns
 * @param expressions expressions of GROUP BY, in parentheses
 * @param collations their collations
 * @param indexed whether an index finds the rows of a group
 */
public record GroupPlan(
        KeyedPlan rows,
        String all,
        String one,
        int columns,
        List<String> expressions,
        List<Collation> collations,
        SortOrder order,
        boolean indexed)
        implements Plan {

    static GroupPlan of(Connection connection, DatabaseSchema catalog, SelectParts parts, int columns)
            throws SQLException {
        Grouping grouping = new Grouping(catalog, parts);
        List<String> expressions = grouping.expressions();
        SortOrder order = SortOrder.of(connection, catalog, parts);
        grouping.requireDetermined();
        List<Collation> collations = Collation.of(connection, parts.from().text(), expressions);
        if (collations.contains(Collation.UNKNOWN)) {
            throw new NotFollowed("it groups by a constant, or by a collation of the application");
        }
        KeyedPlan rows = KeyedPlan.selecting(parts, expressions, expressions.size(), SortOrder.NONE, List.of());
        String select = parts.select(List.of(parts.texts(parts.core().results()), expressions, order.columns()));
        String all = select + KeyedPlan.where(rows.conditions(), List.of()) + grouping.clause();
        String one =
                select + KeyedPlan.where(rows.conditions(), rows.comparisons(expressions, "IS")) + grouping.clause();
        rows.requireAccepted(connection);
        PlainSql.prepare(connection, all).close();
        return new GroupPlan(rows, all, one, columns, expressions, collations, order, isSearched(connection, one));
    }

    @Override
    public int tier() {
        return 3;
    }

    @Override
    public String reason() {
        return "it groups rows, so the groups of changed rows are queried again"
                + (indexed ? "" : ", by reading the tables: no index finds the rows of a group");
    }

    /** Returns whether indexes find the rows of a statement. */
    public static boolean isSearched(Connection connection, String sql) throws SQLException {
        return PlainSql.list(connection, "EXPLAIN QUERY PLAN " + sql, step -> step.getString("detail")).stream()
                .noneMatch(detail -> detail.startsWith("SCAN"));
    }
}
