package dev.corrosion.query.plan;

import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Plan for queries with GROUP BY: the groups to which a changed row belonged or belongs are queried again.
 *
 * @param rows plan for the grouped rows, whose columns are the expressions of GROUP BY
 * @param select selected columns: those of the result, the expressions of GROUP BY, and those of ORDER BY
 * @param groupBy GROUP BY and HAVING as written
 * @param columns number of result columns
 * @param expressions expressions of GROUP BY
 * @param collations their collations
 * @param indexed whether an index finds the rows of a group
 */
public record GroupPlan(
        KeyedPlan rows,
        String select,
        String groupBy,
        int columns,
        List<String> expressions,
        List<Collation> collations,
        SortOrder order,
        boolean indexed)
        implements Plan {

    static GroupPlan of(Connection connection, DatabaseSchema catalog, SelectParts parts, int columns)
            throws SQLException {
        Grouping grouping = new Grouping(connection, catalog, parts);
        List<String> expressions = grouping.expressions();
        Ordering ordering = Ordering.of(connection, catalog, parts);
        grouping.requireDetermined();
        List<Collation> collations = SortOrder.collations(connection, parts.from(), expressions)
                .orElseThrow(() -> new NotFollowed("it groups by a constant, or by a collation of the application"));
        List<String> selected = new ArrayList<>();
        selected.add(parts.items());
        expressions.forEach(expression -> selected.add("(" + expression + ")"));
        selected.addAll(ordering.columns());
        GroupPlan plan = new GroupPlan(
                KeyedPlan.rowsOf(parts, expressions),
                "SELECT " + String.join(", ", selected) + " FROM " + parts.from(),
                grouping.clause(),
                columns,
                expressions,
                collations,
                ordering.order(),
                false);
        return plan.withIndex(connection);
    }

    @Override
    public int tier() {
        return 3;
    }

    @Override
    public KeyedPlan rowsFollowed() {
        return rows;
    }

    @Override
    public String reason() {
        return "it groups rows, so the groups of changed rows are queried again"
                + (indexed ? "" : ", by reading the tables: no index finds the rows of a group");
    }

    @Override
    public List<String> statements() {
        List<String> statements = new ArrayList<>(rows.statements());
        statements.add(all());
        statements.add(one());
        return statements;
    }

    /** Returns the statement for all groups. */
    public String all() {
        return select + (rows.where() == null ? "" : " WHERE " + rows.where()) + groupBy;
    }

    /** Returns the statement for one group, whose expressions have the values of the last parameters. */
    public String one() {
        List<String> conditions = new ArrayList<>();
        if (rows.where() != null) {
            conditions.add(rows.where());
        }
        for (int i = 0; i < expressions.size(); i++) {
            conditions.add("(" + expressions.get(i) + ") IS ?" + (rows.parameters() + i + 1));
        }
        return select + " WHERE " + String.join(" AND ", conditions) + groupBy;
    }

    /** Returns this plan with SQLite's answer for {@link #indexed}. */
    private GroupPlan withIndex(Connection connection) throws SQLException {
        boolean found = isSearched(connection, one());
        return new GroupPlan(rows, select, groupBy, columns, expressions, collations, order, found);
    }

    /** Returns whether indexes find the rows of a statement. */
    public static boolean isSearched(Connection connection, String sql) throws SQLException {
        return PlainSql.list(connection, "EXPLAIN QUERY PLAN " + sql, step -> step.getString("detail")).stream()
                .noneMatch(detail -> detail.startsWith("SCAN"));
    }
}
