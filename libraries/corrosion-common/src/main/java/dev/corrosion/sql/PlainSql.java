package dev.corrosion.sql;

import dev.corrosion.Row;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes all statements, so that tracing agents see only those of the application. Runs own ones that are too rare to be kept prepared. */
public final class PlainSql {

    /** Converts the current row of a result. */
    public interface Mapping<T> {
        T map(ResultSet row) throws SQLException;
    }

    /** Uses the current row of a result. */
    public interface Action {
        void accept(ResultSet row) throws SQLException;
    }

    /** A connection that can prepare statements without the JDBC method that agents observe. */
    public interface Preparer {

        /** Agents also observe each other method of a connection whose name begins with "prepare". */
        PreparedStatement untracedStatement(String sql) throws SQLException;
    }

    private PlainSql() {}

    /** Prepares a statement that tracing agents do not record. */
    public static PreparedStatement prepare(Connection connection, String sql) throws SQLException {
        return connection.isWrapperFor(Preparer.class)
                ? connection.unwrap(Preparer.class).untracedStatement(sql)
                : connection.prepareStatement(sql);
    }

    /**
     * Prepares a statement.
     *
     * @param traced whether tracing agents record it; true for those of the application, except in a trial or a replay
     */
    public static PreparedStatement prepare(Connection connection, String sql, boolean traced) throws SQLException {
        return traced ? connection.prepareStatement(sql) : prepare(connection, sql);
    }

    public static void execute(Connection connection, String sql) throws SQLException {
        execute(connection, List.of(sql));
    }

    public static void execute(Connection connection, Collection<String> sql) throws SQLException {
        for (String one : sql) {
            try (PreparedStatement statement = prepare(connection, one)) {
                statement.execute();
            }
        }
    }

    /** Returns the number of changed rows. */
    public static int update(Connection connection, String sql, @Nullable Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql)) {
            return bind(statement, parameters).executeUpdate();
        }
    }

    public static void forEach(Connection connection, String sql, Action action, @Nullable Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql);
                ResultSet row = bind(statement, parameters).executeQuery()) {
            while (row.next()) {
                action.accept(row);
            }
        }
    }

    public static <T> List<T> list(Connection connection, String sql, Mapping<T> mapping, Object... parameters)
            throws SQLException {
        List<T> rows = new ArrayList<>();
        forEach(connection, sql, row -> rows.add(mapping.map(row)), parameters);
        return rows;
    }

    /** Returns the first column of the first row, or 0 if there is no row. */
    public static long number(Connection connection, String sql, Object... parameters) throws SQLException {
        Long number = numberOrNull(connection, sql, parameters);
        return number == null ? 0 : number;
    }

    /** Like {@link #number}, but null if there is no row. */
    public static @Nullable Long numberOrNull(Connection connection, String sql, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql);
                ResultSet row = bind(statement, parameters).executeQuery()) {
            return row.next() ? (Long) row.getLong(1) : null;
        }
    }

    /** Returns the first column of all rows. */
    public static List<String> texts(Connection connection, String sql, Object... parameters) throws SQLException {
        return list(connection, sql, row -> row.getString(1), parameters);
    }

    /** Creates or replaces a view, unless it has this definition. */
    public static void keepView(Connection connection, String name, String create) throws SQLException {
        String same = "SELECT 1 FROM sqlite_schema WHERE type = 'view' AND name = ? AND sql = ?";
        if (number(connection, same, name, create) == 0) {
            execute(connection, List.of("DROP VIEW IF EXISTS " + name, create));
        }
    }

    /** Returns the names of the columns of a result. */
    public static List<String> columns(ResultSet result) throws SQLException {
        ResultSetMetaData meta = result.getMetaData();
        List<String> columns = new ArrayList<>();
        for (int i = 1; i <= meta.getColumnCount(); i++) {
            columns.add(meta.getColumnLabel(i));
        }
        return List.copyOf(columns);
    }

    /** Copies the current row of a result. */
    public static Row row(ResultSet result) throws SQLException {
        List<String> columns = columns(result);
        return Row.of(columns, SqlValues.readAll(result, 1, columns.size()).toArray());
    }

    public static PreparedStatement bind(PreparedStatement statement, @Nullable Object... parameters)
            throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }

    /**
     * Rolls back after a failure, without hiding it. After some errors, such as a full disk, SQLite has rolled back by itself and
     * refuses to do so again.
     */
    public static void rollBackAfter(Connection connection, Throwable failure) {
        try {
            execute(connection, "ROLLBACK");
        } catch (SQLException e) {
            failure.addSuppressed(e);
        }
    }
}
