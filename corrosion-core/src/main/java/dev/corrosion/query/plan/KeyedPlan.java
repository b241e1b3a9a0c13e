package dev.corrosion.query.plan;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.syntax.Expr;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Plan for queries whose rows are identified by the keys of their tables: the rows affected by a changed table row are
 * queried by its key.
 *
 * @param select query without conditions for the result columns, the keys of all tables, and the terms of ORDER BY
 * @param conditions the WHERE clause in parentheses, if there is one
 * @param columns number of result columns
 * @param parameters highest parameter number of the query
 * @param order order of the rows
 * @param selectJoined query without conditions for only the keys of all tables
 * @param joinedConditions conditions that do not depend on optional tables
 * @param joinedSeparately whether optional rows may be joined without being visible, so that the result does not show
 *     which rows are joined
 * @param copied the columns of the result, if it has a row for each row of one table and only copies its values; else empty
 */
public record KeyedPlan(
        String select,
        List<String> conditions,
        List<FromTable> sources,
        int columns,
        int parameters,
        SortOrder order,
        String selectJoined,
        List<String> joinedConditions,
        boolean joinedSeparately,
        List<Column> copied)
        implements Plan {

    static KeyedPlan of(Connection connection, DatabaseSchema catalog, SelectParts parts, int columns)
            throws SQLException {
        if (parts.core().having() != null || catalog.hasAggregate(parts.parsed().tree())) {
            throw new NotFollowed("an aggregate without GROUP BY is one row, made of all rows");
        }
        SortOrder order = SortOrder.of(connection, catalog, parts);
        KeyedPlan plan = selecting(parts, parts.texts(parts.core().results()), columns, order, copied(parts));
        plan.requireAccepted(connection);
        return plan;
    }

    /** Returns a plan for the rows of a query, with the given results. */
    static KeyedPlan selecting(
            SelectParts parts, List<String> results, int columns, SortOrder order, List<Column> copied) {
        FromClause from = parts.from();
        List<String> keys = from.sources().stream()
                .flatMap(source -> source.keys().stream())
                .toList();
        Expr where = parts.core().where();
        List<String> independent = parts.conjuncts().stream()
                .filter(conjunct -> !from.mayUseOptional(conjunct))
                .map(conjunct -> "(" + parts.text(conjunct) + ")")
                .toList();
        int parameters = parts.parsed().tree().all(Expr.Parameter.class).stream()
                .mapToInt(Expr.Parameter::number)
                .max()
                .orElse(0);
        return new KeyedPlan(
                parts.select(List.of(results, keys, order.columns())),
                where == null ? List.of() : List.of("(" + parts.text(where) + ")"),
                from.sources(),
                columns,
                parameters,
                order,
                parts.select(List.of(keys)),
                independent,
                independent.size() < parts.conjuncts().size(),
                copied);
    }

    private static List<Column> copied(SelectParts parts) {
        List<FromTable> sources = parts.from().sources();
        List<Column> columns = parts.outputs().stream()
                .map(SelectParts.Output::column)
                .filter(column -> column != null && !column.generated())
                .toList();
        boolean copies = sources.size() == 1
                && parts.core().where() == null
                && parts.order().isEmpty()
                && columns.size() == parts.outputs().size()
                && sources.get(0).table().key().stream().allMatch(key -> key.collation() == Collation.BINARY);
        return copies ? columns : List.of();
    }

    @Override
    public int tier() {
        return sources.size() == 1 ? 1 : 2;
    }

    @Override
    public String reason() {
        if (sources.size() > 1) {
            return "it joins " + sources.size()
                    + " tables, so what a changed row is joined with is queried by the keys of the row";
        }
        return "each row of it comes from one row of " + sources.get(0).table().name();
    }

    /** Has SQLite check in advance all statements that the plan may execute. */
    void requireAccepted(Connection connection) throws SQLException {
        List<String> statements = new ArrayList<>(List.of(all(), of(required())));
        for (int i = 0; i < sources.size(); i++) {
            statements.add(of(List.of(i)));
        }
        if (joinedSeparately) {
            statements.addAll(List.of(allJoined(), joinedOf(required())));
        }
        for (String statement : statements) {
            PlainSql.prepare(connection, statement).close();
        }
    }

    /**
     * Returns the positions of the tables whose rows are never replaced by NULLs. Their keys together identify the
     * group of a row.
     */
    public List<Integer> required() {
        return IntStream.range(0, sources.size())
                .filter(i -> !sources.get(i).optional())
                .boxed()
                .toList();
    }

    /** Returns the statement for all rows. */
    public String all() {
        return select + where(conditions, List.of());
    }

    /** Returns the statement for the rows with certain keys of these tables, which are the last parameters. */
    public String of(List<Integer> restricted) {
        return select + where(conditions, keysAre(restricted));
    }

    /**
     * Returns the statement for the joined keys, whether visible or not: without result columns, but with the keys of
     * all tables.
     */
    public String allJoined() {
        return selectJoined + where(joinedConditions, List.of());
    }

    public String joinedOf(List<Integer> restricted) {
        return selectJoined + where(joinedConditions, keysAre(restricted));
    }

    private List<String> keysAre(List<Integer> restricted) {
        List<String> keys = new ArrayList<>();
        restricted.forEach(position -> keys.addAll(sources.get(position).keys()));
        return comparisons(keys, "=");
    }

    /** Compares expressions with the parameters after those of the query. */
    List<String> comparisons(List<String> expressions, String operator) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < expressions.size(); i++) {
            all.add(expressions.get(i) + " " + operator + " ?" + (parameters + i + 1));
        }
        return all;
    }

    static String where(List<String> conditions, List<String> further) {
        List<String> all = new ArrayList<>(conditions);
        all.addAll(further);
        return all.isEmpty() ? "" : " WHERE " + String.join(" AND ", all);
    }
}
