package dev.corrosion.store.sqlite;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlValues;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.CoreStatement;

/**
 * LRU cache of the prepared statements of one connection; preparing a statement takes longer than running most of them.
 * SQLite compiles a statement anew if the schema has changed. The statements are closed with the connection. Not thread-safe.
 *
 * <p>A cache is used either with {@link #get}, or with {@link #take} and {@link #put}, by which a text can run twice at a time.
 */
public final class PreparedStatements implements AutoCloseable {

    /** Default capacity. */
    public static final int CAPACITY = 256;

    /** Length of SQL beyond which a statement of a user is not worth its memory in a cache. */
    public static final int MAX_KEPT_LENGTH = 16 << 10;

    /** Capacity of the cache that each connection has for {@link #take}. */
    static final int IDLE_CAPACITY = 32;

    private static final int MAX_QUERY_LENGTH = 4096;

    private final Connection connection;
    private int capacity;
    private final boolean traced;
    private final LinkedHashMap<String, PreparedStatement> statements = new LinkedHashMap<>(64, 0.75f, true);
    private @Nullable PreparedStatements ofApplication;

    public PreparedStatements(Connection connection) {
        this(connection, CAPACITY);
    }

    /**
     * Creates a cache.
     *
     * @param capacity maximum number of statements, at least the number in use at a time
     */
    public PreparedStatements(Connection connection, int capacity) {
        this(connection, capacity, false);
    }

    private PreparedStatements(Connection connection, int capacity, boolean traced) {
        this.connection = connection;
        this.capacity = capacity;
        this.traced = traced;
    }

    /** Returns the cache of a connection for {@link #take} and {@link #put}. */
    public static PreparedStatements idle(Connection connection, boolean traced) {
        PreparedStatements idle =
                connection instanceof DriverConnection own ? own.idle() : new PreparedStatements(connection, 0);
        return traced ? idle.traced() : idle;
    }

    /**
     * Returns whether a statement that only reads may be kept. EXPLAIN and PRAGMA can have their result from the time of compiling,
     * and the view of all changes compiles to a program that grows with the number of tables.
     */
    public static boolean mayKeep(String verb, String sql) {
        return !verb.equals("EXPLAIN")
                && !verb.equals("PRAGMA")
                && sql.length() <= MAX_QUERY_LENGTH
                && !sql.toLowerCase(Locale.ROOT).contains("corrosion_changes");
    }

    /** Returns the cache for the statements of the application, which tracing agents record. It is closed with this one. */
    public PreparedStatements traced() {
        if (ofApplication == null) {
            ofApplication = new PreparedStatements(connection, capacity, true);
        }
        return ofApplication;
    }

    /** Raises the capacity, also that of {@link #traced}. */
    public void enlarge(int statements) {
        capacity = Math.max(capacity, statements);
        traced().capacity = capacity;
    }

    Connection connection() {
        return connection;
    }

    /** Returns whether the statements belong to this connection. */
    public boolean isFor(Connection other) {
        return connection == other;
    }

    /**
     * Returns the statement for this SQL. It may have the parameters of its last use. Close only its results, not the
     * statement.
     */
    public PreparedStatement get(String sql) throws SQLException {
        PreparedStatement known = statements.get(sql);
        if (known != null && isUsable(known)) {
            return known;
        }
        PreparedStatement made = PlainSql.prepare(connection, sql, traced);
        keep(sql, made);
        return made;
    }

    /** Returns a statement for exclusive use, or null if there is none. It knows its columns only after it has run. */
    public @Nullable PreparedStatement take(String sql) {
        return statements.remove(sql);
    }

    /** Keeps a statement that has succeeded, and closes its result. */
    public void put(String sql, PreparedStatement statement) throws SQLException {
        statement.getMoreResults();
        statement.clearParameters();
        statement.setLargeMaxRows(0);
        PreparedStatement twin = take(sql);
        if (twin != null) {
            twin.close();
        }
        keep(sql, statement);
    }

    private void keep(String sql, PreparedStatement statement) throws SQLException {
        statements.put(sql, statement);
        if (statements.size() > capacity) {
            Map.Entry<String, PreparedStatement> eldest =
                    statements.entrySet().iterator().next();
            statements.remove(eldest.getKey());
            eldest.getValue().close();
        }
    }

    /** Returns the statement with values of a user's row, which are checked as in {@link SqlValues#bind}. */
    public PreparedStatement bound(String sql, List<? extends @Nullable Object> values) throws SQLException {
        PreparedStatement statement = get(sql);
        SqlValues.bindAll(statement, 1, values);
        return statement;
    }

    /** Returns the number of changed rows. */
    public int update(String sql, @Nullable Object... parameters) throws SQLException {
        return PlainSql.bind(get(sql), parameters).executeUpdate();
    }

    /** Returns a result that the caller closes. */
    public ResultSet query(String sql, @Nullable Object... parameters) throws SQLException {
        return PlainSql.bind(get(sql), parameters).executeQuery();
    }

    public void forEach(String sql, PlainSql.Action action, Object... parameters) throws SQLException {
        try (ResultSet row = query(sql, parameters)) {
            while (row.next()) {
                action.accept(row);
            }
        }
    }

    public <T> List<T> list(String sql, PlainSql.Mapping<T> mapping, Object... parameters) throws SQLException {
        List<T> rows = new ArrayList<>();
        forEach(sql, row -> rows.add(mapping.map(row)), parameters);
        return rows;
    }

    /** Returns the first column of the first row, or null if there is no row. */
    public @Nullable Long number(String sql, Object... parameters) throws SQLException {
        try (ResultSet row = query(sql, parameters)) {
            return row.next() ? (Long) row.getLong(1) : null;
        }
    }

    public boolean exists(String sql, Object... parameters) throws SQLException {
        return number(sql, parameters) != null;
    }

    /** Returns a statement that the caller closes. */
    PreparedStatement prepareOnce(String sql) throws SQLException {
        return PlainSql.prepare(connection, sql, traced);
    }

    /** Frees the parameters of the last use, which may be large. */
    void forgetParameters(String sql, PreparedStatement statement) throws SQLException {
        if (isUsable(statement)) {
            statement.clearParameters();
        } else {
            statements.remove(sql);
        }
    }

    /** Closes all statements; the next use prepares them again. */
    @Override
    public void close() throws SQLException {
        for (PreparedStatement statement : statements.values()) {
            statement.close();
        }
        statements.clear();
        if (ofApplication != null) {
            ofApplication.close();
        }
    }

    /** The driver finalizes a statement without closing it after some errors, such as a full disk or an interrupt. */
    private static boolean isUsable(PreparedStatement statement) throws SQLException {
        return !statement.isClosed() && !((CoreStatement) statement).pointer.isClosed();
    }
}
