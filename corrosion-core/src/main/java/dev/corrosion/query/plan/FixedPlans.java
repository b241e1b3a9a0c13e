package dev.corrosion.query.plan;

import dev.corrosion.sql.FixedQuery;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Makes from the parts of a {@link FixedQuery} the plan that the parser would find in its text. */
public final class FixedPlans {

    private final Connection connection;
    private final FixedQuery query;
    private final List<FromTable> sources = new ArrayList<>();

    /** @throws NotFollowed if a table is a view or has no key */
    public FixedPlans(Connection connection, DatabaseSchema catalog, FixedQuery query) {
        this.connection = connection;
        this.query = query;
        for (FixedQuery.Source source : query.tables()) {
            sources.add(FromTable.of(catalog, source.table(), source.alias(), source.on() != null));
        }
    }

    /** @param columns names of the result columns */
    Plan plan(List<String> columns) throws SQLException {
        String group = query.groupBy();
        if (group == null) {
            return rows(query.items(), columns.size(), copied(columns));
        }
        return new GroupPlan(
                        rows("(" + group + ")", 1, List.of()),
                        "SELECT " + query.items() + ", (" + group + ") FROM " + query.from(),
                        " GROUP BY " + group,
                        columns.size(),
                        List.of(group),
                        List.of(collation(group)),
                        SortOrder.NONE,
                        false)
                .withIndex(connection);
    }

    private KeyedPlan rows(String items, int columns, List<Column> copied) {
        StringBuilder select = new StringBuilder("SELECT " + items);
        for (FromTable source : sources) {
            select.append(", ").append(source.keys());
        }
        List<String> conditions = query.conditions();
        String where = conditions.isEmpty() ? null : "(" + String.join(" AND ", conditions) + ")";
        return new KeyedPlan(
                select + " FROM ",
                query.from(),
                where,
                List.copyOf(sources),
                columns,
                conditions.size(),
                SortOrder.NONE,
                where == null ? null : "(" + String.join(") AND (", conditions) + ")",
                false,
                copied);
    }

    /** See {@link KeyedPlan#copied}. */
    private List<Column> copied(List<String> columns) {
        if (sources.size() > 1 || !query.equal().isEmpty() || !query.items().equals(String.join(", ", columns))) {
            return List.of();
        }
        List<Column> copied = columns.stream().map(this::column).toList();
        boolean exact = copied.stream().noneMatch(Column::generated)
                && sources.get(0).table().key().stream().allMatch(key -> key.collation() == Collation.BINARY);
        return exact ? copied : List.of();
    }

    public List<FromTable> sources() {
        return List.copyOf(sources);
    }

    /** Returns a column of the first table. */
    public Column column(String name) {
        return sources.get(0).table().column(name).orElseThrow(() -> new NotFollowed(name + " is not a column"));
    }

    public Collation collation(String expression) throws SQLException {
        return SortOrder.collations(connection, query.from(), List.of(expression))
                .orElseThrow(() -> new NotFollowed(expression + " has a collation of the application"))
                .get(0);
    }
}
