package dev.corrosion.query.plan;

import dev.corrosion.sql.syntax.Expr;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Plan for queries whose rows are identified by the keys of their tables: the rows affected by a changed table row are
 * queried by its key.
 *
 * @param select selected columns: those of the result, the keys of all tables, and those of ORDER BY
 * @param where condition in parentheses; null without one
 * @param columns number of result columns
 * @param parameters highest parameter number of the query
 * @param order order of the rows
 * @param joinedWhere conditions that do not depend on optional tables; null without one
 * @param joinedSeparately whether optional rows may be joined without being visible, so that the result does not show
 *     which rows are joined
 * @param copied the columns of the result, if it has a row for each row of one table and only copies its values; else empty
 */
public record KeyedPlan(
        String select,
        String from,
        @Nullable String where,
        List<FromTable> sources,
        int columns,
        int parameters,
        SortOrder order,
        @Nullable String joinedWhere,
        boolean joinedSeparately,
        List<Column> copied)
        implements Plan {

    static KeyedPlan of(Connection connection, DatabaseSchema catalog, SelectParts parts, int columns)
            throws SQLException {
        if (parts.core().having() != null || Aggregates.isIn(parts.parsed().tree(), catalog)) {
            throw new NotFollowed("an aggregate without GROUP BY is one row, made of all rows");
        }
        Ordering ordering = Ordering.of(connection, catalog, parts);
        List<String> selected = new ArrayList<>();
        selected.add(parts.items());
        parts.sources().forEach(source -> selected.add(source.keys()));
        selected.addAll(ordering.columns());
        return selecting(parts, selected, columns, ordering.order(), parts.copied());
    }

    /** Returns a plan for the rows that a query groups, with the given expressions as columns. */
    static KeyedPlan rowsOf(SelectParts parts, List<String> expressions) {
        List<String> selected = new ArrayList<>();
        expressions.forEach(expression -> selected.add("(" + expression + ")"));
        parts.sources().forEach(source -> selected.add(source.keys()));
        return selecting(parts, selected, expressions.size(), SortOrder.NONE, List.of());
    }

    private static KeyedPlan selecting(
            SelectParts parts, List<String> selected, int columns, SortOrder order, List<Column> copied) {
        List<String> independent = new ArrayList<>();
        boolean separately = splitWhere(parts, independent);
        return new KeyedPlan(
                "SELECT " + String.join(", ", selected) + " FROM ",
                parts.from(),
                parts.where(),
                parts.sources(),
                columns,
                parts.parameters(),
                order,
                independent.isEmpty() ? null : String.join(" AND ", independent),
                separately,
                copied);
    }

    /** Collects the conditions that do not depend on optional tables. Returns whether there are others. */
    private static boolean splitWhere(SelectParts parts, List<String> independent) {
        boolean depends = false;
        for (Expr conjunct : parts.conjuncts()) {
            if (Expressions.mayReferToOptional(conjunct, parts.sources(), parts.aliases())) {
                depends = true;
            } else {
                independent.add("(" + parts.parsed().text(conjunct) + ")");
            }
        }
        return depends;
    }

    @Override
    public int tier() {
        return sources.size() == 1 ? 1 : 2;
    }

    @Override
    public KeyedPlan rowsFollowed() {
        return this;
    }

    @Override
    public String reason() {
        if (sources.size() > 1) {
            return "it joins " + sources.size()
                    + " tables, so what a changed row is joined with is queried by the keys of the row";
        }
        return "each row of it comes from one row of " + sources.get(0).table().name();
    }

    @Override
    public List<String> statements() {
        List<String> statements = new ArrayList<>(List.of(all(), of(required())));
        for (int i = 0; i < sources.size(); i++) {
            statements.add(of(List.of(i)));
        }
        if (joinedSeparately) {
            statements.addAll(List.of(allJoined(), joinedOf(required())));
        }
        return statements;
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
        return select + from + (where == null ? "" : " WHERE " + where);
    }

    /** Returns the statement for the rows with certain keys of these tables, which are the last parameters. */
    public String of(List<Integer> restricted) {
        return select + from + " WHERE " + (where == null ? "" : where + " AND ") + keysAre(restricted);
    }

    /**
     * Returns the statement for the joined keys, whether visible or not: without result columns, but with the keys of
     * all tables.
     */
    public String allJoined() {
        return joined() + (joinedWhere == null ? "" : " WHERE " + joinedWhere);
    }

    public String joinedOf(List<Integer> restricted) {
        return joined() + " WHERE " + (joinedWhere == null ? "" : joinedWhere + " AND ") + keysAre(restricted);
    }

    private String joined() {
        return "SELECT "
                + String.join(", ", sources.stream().map(FromTable::keys).toList()) + " FROM " + from;
    }

    private String keysAre(List<Integer> restricted) {
        List<String> conditions = new ArrayList<>();
        int parameter = 1;
        for (int position : restricted) {
            conditions.add(sources.get(position).keyIs(parameters + parameter));
            parameter += sources.get(position).table().key().size();
        }
        return String.join(" AND ", conditions);
    }
}
