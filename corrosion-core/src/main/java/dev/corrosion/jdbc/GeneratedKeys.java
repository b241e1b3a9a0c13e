package dev.corrosion.jdbc;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.binding.InsertStatement;
import dev.corrosion.store.sqlite.UserSql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keys of the rows that one execution has inserted, or updated as an upsert, read by a RETURNING clause. Unless columns
 * are named, these are the ids assigned by SQLite or the node; a table with another kind of key has none.
 */
final class GeneratedKeys {

    /** Column name of the driver if no name is requested. */
    private static final String COLUMN = "last_insert_rowid()";

    private final List<String> wanted;
    private final List<String> keys = new ArrayList<>();

    /**
     * Creates the keys of one execution.
     *
     * @param wanted see {@link #wanted(Object)}
     */
    GeneratedKeys(List<String> wanted) {
        this.wanted = wanted;
    }

    /**
     * Parses the argument with which JDBC requests keys.
     *
     * @param request a flag, column numbers or column names
     * @return names of the requested columns; empty if none are requested
     */
    static List<String> wanted(@Nullable Object request) {
        if (request instanceof String[] names && names.length > 0) {
            return List.of(names);
        }
        boolean wanted = request instanceof int[] columns
                ? columns.length > 0
                : Integer.valueOf(Statement.RETURN_GENERATED_KEYS).equals(request);
        return wanted ? List.of(COLUMN) : List.of();
    }

    /**
     * Returns the statement to execute, which returns the keys in its last column if they are requested and exist.
     *
     * @param showsRows whether the caller gets the rows of the statement's own RETURNING clause, which then stays as it is
     */
    String complete(Connection driver, JdbcSql sql, boolean showsRows) throws SQLException {
        if (wanted.isEmpty() || !sql.inserts()) {
            return sql.text();
        }
        InsertStatement rows = UserSql.ids(driver).insert(sql.text());
        if (rows == null || (showsRows && rows.hasReturning())) {
            return sql.text();
        }
        List<String> columns = new ArrayList<>();
        for (String name : wanted) {
            String named = rows.column(name);
            String column = named == null ? rows.idColumn() : named;
            if (column == null) {
                return sql.text();
            }
            String quoted = SqlNames.quote(column);
            columns.add("iif(typeof(" + quoted + ") = 'blob', hex(" + quoted + "), " + quoted + ")");
        }
        String clause = rows.hasReturning() ? ", " : " RETURNING ";
        return sql.text() + clause + "json_array(" + String.join(", ", columns) + ") AS corrosion_keys";
    }

    /** Adds the keys of the current row of a {@link #complete completed} statement. */
    void add(ResultSet returned) throws SQLException {
        keys.add(returned.getString(returned.getMetaData().getColumnCount()));
    }

    /** Returns the query whose result contains the keys; its parameter is {@link #json}. */
    String query() {
        List<String> names = wanted.isEmpty() ? List.of(COLUMN) : wanted;
        return IntStream.range(0, names.size())
                .mapToObj(i -> "value ->> " + i + " AS " + SqlNames.quote(names.get(i)))
                .collect(Collectors.joining(", ", "SELECT ", " FROM json_each(?)"));
    }

    String json() {
        return keys.toString();
    }
}
