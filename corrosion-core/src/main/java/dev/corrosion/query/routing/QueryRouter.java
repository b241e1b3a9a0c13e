package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.Table;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.StatementCache;
import dev.corrosion.query.rows.WrittenRow;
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

    private record Registration<Q>(QueryIndex<Q> index, int number) {}

    private final StatementCache statements;
    private final Map<Routing.Shape, QueryIndex<Q>> indexes = new LinkedHashMap<>();
    private final Map<Q, Registration<Q>> registered = new HashMap<>();

    /** Number of conditions that read each column, by table. */
    private final Map<String, Map<Column, Integer>> columnCounts = new HashMap<>();

    private final Map<String, RoutedColumns> columns = new ConcurrentHashMap<>();
    private long skippedLookups;

    public QueryRouter(StatementCache statements) {
        this.statements = statements;
    }

    /** Starts routing changes to a query, in place of its earlier registration. */
    public void register(Q query, Routing routing, RoutedQuery evaluation) {
        unregister(query);
        QueryIndex<Q> index = indexes.computeIfAbsent(routing.shape(), QueryIndex::new);
        if (index.numbers().isEmpty()) {
            index.eachColumn((table, read) -> count(table, read, 1));
        }
        registered.put(
                query, new Registration<>(index, index.add(new QueryIndex.Member<>(query, routing, evaluation))));
    }

    /** Stops routing changes to a query; does nothing if it is not registered. */
    public void unregister(Q query) {
        Registration<Q> registration = registered.remove(query);
        if (registration != null) {
            QueryIndex<Q> index = registration.index();
            index.remove(registration.number());
            if (index.numbers().isEmpty()) {
                indexes.remove(index.shape());
                index.eachColumn((table, read) -> count(table, read, -1));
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
     * Returns the queries that may change, each with the changes for its update. These come in consecutive parts, which the queries share.
     *
     * @param snapshot the database after these changes and before any other
     * @param rows all rows that were written since the last call, in order
     * @param changed the same rows, and the tables in which any row may have changed
     */
    public Map<Q, List<ChangedRows>> route(Connection snapshot, List<WrittenRow> rows, ChangedRows changed)
            throws SQLException {
        return find(() -> snapshot, rows, changed);
    }

    /** Returns how often a join was not followed, because updating the queries was cheaper. */
    public long skippedLookups() {
        return skippedLookups;
    }

    /** Like {@link #route}, but returns null if the values of the rows are not enough. */
    public @Nullable Map<Q, List<ChangedRows>> routeWithoutReading(List<WrittenRow> rows, ChangedRows changed) {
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

    private Map<Q, List<ChangedRows>> find(Supplier<Connection> snapshot, List<WrittenRow> rows, ChangedRows changed)
            throws SQLException {
        Map<Q, List<ChangedRows>> routed = new LinkedHashMap<>();
        if (changed.isEmpty()) {
            return routed;
        }
        List<RowVersions> versions = new ArrayList<>(rows.size());
        rows.forEach(row -> versions.add(new RowVersions(row, columns.get(row.table()), snapshot)));
        for (QueryIndex<Q> index : indexes.values()) {
            if (!changed.touches(index.readSet())) {
                continue;
            }
            ChangedRows read = changed.only(index.readSet());
            if (hasConditions(index, changed)) {
                RowMatcher<Q> matcher = new RowMatcher<>(index, versions, statements, snapshot);
                matcher.route(read, routed::put);
                skippedLookups += matcher.skippedLookups();
            } else {
                List<ChangedRows> all = List.of(read);
                index.members()
                        .filter(member -> read.touches(member.routing().readSet()))
                        .forEach(member -> routed.put(member.query(), all));
            }
        }
        return routed;
    }

    /** Returns whether all changes of what the queries read are single rows of tables with a condition. */
    private static boolean hasConditions(QueryIndex<?> index, ChangedRows changed) {
        for (String name : changed.tables()) {
            ChangedRows.Table table = Objects.requireNonNull(changed.table(name));
            if (index.readSet().reads(name, table.columns())
                    && (table.all() || !index.shape().routes().containsKey(name))) {
                return false;
            }
        }
        return true;
    }
}
