package dev.corrosion.query;

import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.Routing;
import dev.corrosion.query.plan.Table;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queries that changed rows can affect, without asking each of them. It knows their {@link Routing}, but not their results, so
 * a query may be updated at any later time with all changes that were routed to it.
 *
 * <p>For one thread at a time. After a change of the schema, all queries must be registered again.
 *
 * @param <Q> stands for a query with its parameters
 */
public final class QueryRouter<Q> {

    /** Ends an attempt to route without a snapshot. */
    private static final class MustRead extends RuntimeException {
        MustRead() {
            super(null, null, false, false);
        }
    }

    private final StatementCache statements;
    private final Map<Routing.Shape, QueryGroup<Q>> groups = new LinkedHashMap<>();
    private final Map<Q, QueryGroup<Q>> registered = new HashMap<>();

    /** Number of conditions that read each column, by table. */
    private final Map<String, Map<Column, Integer>> columnCounts = new HashMap<>();

    private final Map<String, RoutedColumns> columns = new ConcurrentHashMap<>();

    public QueryRouter(QueryEngine engine) {
        this.statements = engine.statements();
    }

    /** Starts routing changes to a query, in place of its earlier registration. */
    public void register(Q query, Routing routing, List<@Nullable Object> parameters) {
        unregister(query);
        QueryGroup<Q> group = groups.computeIfAbsent(routing.shape(), QueryGroup::new);
        if (group.members().isEmpty()) {
            group.eachColumn((table, read) -> count(table, read, 1));
        }
        group.add(query, routing, parameters);
        registered.put(query, group);
    }

    /** Stops routing changes to a query; does nothing if it is not registered. */
    public void unregister(Q query) {
        QueryGroup<Q> group = registered.remove(query);
        if (group != null) {
            group.remove(query);
            if (group.members().isEmpty()) {
                groups.remove(group.shape());
                group.eachColumn((table, read) -> count(table, read, -1));
            }
        }
    }

    private void count(Table table, List<Column> read, int change) {
        String name = SqlNames.lower(table.name());
        Map<Column, Integer> counts = columnCounts.computeIfAbsent(name, first -> new LinkedHashMap<>());
        read.forEach(column -> counts.merge(column, change, Integer::sum));
        counts.values().removeIf(count -> count == 0);
        RoutedColumns known = columns.get(name);
        if (counts.isEmpty()) {
            columnCounts.remove(name);
            columns.remove(name);
        } else {
            // A query that leaves may have been analysed under a former schema.
            columns.put(
                    name,
                    new RoutedColumns(
                            statements, change < 0 && known != null ? known.table() : table, counts.keySet()));
        }
    }

    /**
     * Returns the columns whose {@link WrittenRow#former former values} routing needs, or null. Any thread.
     *
     * @param table name in lower case
     */
    public @Nullable RoutedColumns columns(String table) {
        return columns.get(table);
    }

    /**
     * Returns the queries that may change, each with the changes for its update.
     *
     * @param snapshot the database after these changes and before any other
     * @param rows all rows that were written since the last call, in order
     * @param changed the same rows, and the tables in which any row may have changed
     */
    public Map<Q, ChangedRows> route(Connection snapshot, List<WrittenRow> rows, ChangedRows changed)
            throws SQLException {
        return find(() -> snapshot, rows, changed);
    }

    /** Like {@link #route}, but returns null if the values of the rows are not enough. */
    public @Nullable Map<Q, ChangedRows> routeWithoutReading(List<WrittenRow> rows, ChangedRows changed) {
        try {
            return find(
                    () -> {
                        throw new MustRead();
                    },
                    rows,
                    changed);
        } catch (MustRead | SQLException e) {
            return null;
        }
    }

    private Map<Q, ChangedRows> find(Supplier<Connection> snapshot, List<WrittenRow> rows, ChangedRows changed)
            throws SQLException {
        Map<Q, ChangedRows> routed = new LinkedHashMap<>();
        if (changed.isEmpty()) {
            return routed;
        }
        List<RowVersions> versions = new ArrayList<>(rows.size());
        rows.forEach(row -> versions.add(new RowVersions(row, columns.get(row.table()), snapshot)));
        for (QueryGroup<Q> group : groups.values()) {
            if (!changed.touches(group.readSet())) {
                continue;
            }
            Map<Q, ChangedRows> some = hasConditions(group, changed)
                    ? new GroupMatcher<>(group, versions, statements, snapshot).route()
                    : null;
            BiConsumer<Q, ChangedRows> add = (query, rowsOfQuery) -> {
                if (group.reads(query, rowsOfQuery)) {
                    routed.put(query, rowsOfQuery);
                }
            };
            if (some == null) {
                ChangedRows read = changed.only(group.readSet());
                group.members().forEach(query -> add.accept(query, read));
            } else {
                some.forEach(add);
            }
        }
        return routed;
    }

    /** Returns whether all changes of what the queries read are single rows of tables with a condition. */
    private static boolean hasConditions(QueryGroup<?> group, ChangedRows changed) {
        for (String name : changed.tables()) {
            ChangedRows.Table table = Objects.requireNonNull(changed.table(name));
            if (group.readSet().reads(name, table.columns())
                    && (table.all() || !group.shape().routes().containsKey(name))) {
                return false;
            }
        }
        return true;
    }
}
