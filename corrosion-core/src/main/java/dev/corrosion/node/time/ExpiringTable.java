package dev.corrosion.node.time;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.UncheckedWrites;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The statements for a table whose rows expire. All of them use the index on {@code expiry}.
 *
 * @param key the columns of its key, for SQL
 * @param id SQL for the key as one text, by which a row can be left out whatever the types of its key
 * @param expiry see {@link TableOptions#expiry}
 */
record ExpiringTable(String name, String key, String id, String expiry) {

    /**
     * What the table holds.
     *
     * @param first the {@link #id} and the time of the rows that have expired first
     * @param invalid whether a row has a value that is not a time
     * @param hasDueRows whether the time of a row is over, even if the row must not be deleted yet
     */
    record Survey(ExpiringTable table, List<Row> first, boolean invalid, boolean hasDueRows) {}

    static Optional<ExpiringTable> of(ReplicatedTable table) {
        String expiry = table.options().expiry();
        if (expiry == null) {
            return Optional.empty();
        }
        String id = table.key().stream()
                .map(column -> "quote(" + SqlNames.quote(column) + ")")
                .collect(Collectors.joining(" || ',' || "));
        return Optional.of(new ExpiringTable(table.name(), Sql.names(table.key()), id, expiry));
    }

    static String idOf(Row surveyed) {
        return String.valueOf(surveyed.get(0));
    }

    /**
     * @param before the second since 1970 before which rows count as expired
     * @param now the present second
     * @param limit number of expired rows to return
     */
    Survey survey(Connection connection, long before, long now, int limit) throws SQLException {
        boolean hasDueRows = !first(connection, now, Set.of(), 1).isEmpty();
        List<Row> first = hasDueRows ? first(connection, before, Set.of(), limit) : List.of();
        List<Row> invalid = Statements.query(
                connection, Statement.of("SELECT 1" + from() + expiry + " > ? LIMIT 1", TableOptions.MAX_EXPIRY));
        return new Survey(this, first, !invalid.isEmpty(), hasDueRows);
    }

    /** Returns the {@link #id} and the time of the rows that {@link #delete} would delete. */
    List<Row> first(Connection connection, long before, Set<String> except, int limit) throws SQLException {
        return Statements.query(
                connection,
                Statement.of("SELECT " + id + ", " + expiry + expired(except), parameters(before, except, limit)));
    }

    /** Deletes the oldest rows first, so that other nodes see the progress. */
    Statement delete(long before, Set<String> except, int limit) {
        return Statement.of(
                UncheckedWrites.mark("DELETE" + from() + "(" + key + ") IN (SELECT " + key + expired(except) + ")"),
                parameters(before, except, limit));
    }

    private String expired(Set<String> except) {
        String others = except.isEmpty() ? "" : " AND " + id + " NOT IN (?" + ", ?".repeat(except.size() - 1) + ")";
        return from() + expiry + " < ?" + others + " ORDER BY " + expiry + " LIMIT ?";
    }

    private static Object[] parameters(long before, Set<String> except, int limit) {
        List<Object> parameters = new ArrayList<>(List.of(before));
        parameters.addAll(except);
        parameters.add(limit);
        return parameters.toArray();
    }

    private String from() {
        return " FROM " + SqlNames.quote(name) + " WHERE ";
    }
}
