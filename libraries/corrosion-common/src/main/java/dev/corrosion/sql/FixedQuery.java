package dev.corrosion.sql;

import dev.corrosion.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A query of one of Corrosion's modules, given in its parts. A node in this process plans a subscription from the parts, so an
 * application without queries of its own never loads the SQL parser. A node in another process gets only the text, and parses it.
 *
 * <p>The node does not check that the query can be maintained incrementally. A test must therefore compare its plan with that of the
 * parser.
 *
 * @param items the result columns, without parameters
 * @param tables the first table, and those that LEFT JOIN adds
 * @param equal columns of the first table, each of which must equal the parameter at its position
 * @param groupBy one expression; null for a query without aggregates
 */
public record FixedQuery(
        String items,
        List<Source> tables,
        List<String> equal,
        @Nullable String groupBy) {

    /** By text, since only the text passes the interface of a node. */
    private static final Map<String, FixedQuery> DECLARED = new ConcurrentHashMap<>();

    /**
     * A table of the query.
     *
     * @param on the condition of its join, without parameters; null for the first table
     */
    public record Source(
            String table, String alias, @Nullable String on) {}

    public static FixedQuery select(String items, String table) {
        return select(items, table, table);
    }

    public static FixedQuery select(String items, String table, String alias) {
        return new FixedQuery(items, List.of(new Source(table, alias, null)), List.of(), null);
    }

    /** Returns the query from which {@link #statement} has made this text, if any. */
    public static @Nullable FixedQuery withText(String sql) {
        return DECLARED.get(sql);
    }

    public FixedQuery leftJoin(String table, String alias, String on) {
        List<Source> joined = new ArrayList<>(tables);
        joined.add(new Source(table, alias, on));
        return new FixedQuery(items, List.copyOf(joined), equal, groupBy);
    }

    public FixedQuery whereEqual(String... columns) {
        return new FixedQuery(items, tables, List.of(columns), groupBy);
    }

    public FixedQuery groupedBy(String expression) {
        return new FixedQuery(items, tables, equal, expression);
    }

    /** Returns the statement. The parts are kept as long as the process runs, so they must be constants. */
    public Statement statement(Object... parameters) {
        String text = "SELECT " + items + " FROM " + from()
                + (equal.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions()))
                + (groupBy == null ? "" : " GROUP BY " + groupBy);
        DECLARED.putIfAbsent(text, this);
        return Statement.of(text, parameters);
    }

    /** Returns the FROM clause without its keyword. */
    public String from() {
        List<String> parts = new ArrayList<>();
        for (Source source : tables) {
            parts.add(source.table()
                    + (source.alias().equals(source.table()) ? "" : " " + source.alias())
                    + (source.on() == null ? "" : " ON " + source.on()));
        }
        return String.join(" LEFT JOIN ", parts);
    }

    /** Returns the conditions of WHERE. Their parameters are numbered, since a node would otherwise change the text. */
    public List<String> conditions() {
        List<String> conditions = new ArrayList<>();
        for (int i = 0; i < equal.size(); i++) {
            conditions.add(equalColumn(i) + " = ?" + (i + 1));
        }
        return conditions;
    }

    /** Returns a column of {@link #equal} as the text has it. */
    public String equalColumn(int position) {
        return (tables.size() == 1 ? "" : tables.get(0).alias() + ".") + equal.get(position);
    }
}
