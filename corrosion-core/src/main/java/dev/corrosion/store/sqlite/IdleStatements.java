package dev.corrosion.store.sqlite;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prepared statements of users that wait for their next use on one connection, since preparing takes longer than running most of
 * them. A statement that is in use is not here, so the same text can run twice at a time. SQLite compiles a statement anew if the
 * schema has changed, and the driver reads the names of the columns with each result. Not thread-safe.
 */
public final class IdleStatements {

    /** Queries that each connection keeps. */
    static final int QUERIES = 32;

    private static final int MAX_QUERY_LENGTH = 4096;

    private record Key(String sql, boolean traced) {}

    private final Map<Key, PreparedStatement> idle = new LinkedHashMap<>();
    private final int capacity;

    /** @param capacity maximum number of statements; the least recently used one is closed first */
    public IdleStatements(int capacity) {
        this.capacity = capacity;
    }

    /** Returns the queries of a connection, which are closed with it. */
    public static IdleStatements of(Connection connection) {
        return connection instanceof DriverConnection own ? own.queries() : new IdleStatements(0);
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

    /** Returns a statement for exclusive use, or null if there is none. It knows its columns only after it has run. */
    public @Nullable PreparedStatement take(String sql, boolean traced) {
        return idle.remove(new Key(sql, traced));
    }

    /** Keeps a statement that has succeeded, and closes its result. */
    public void put(String sql, boolean traced, PreparedStatement statement) throws SQLException {
        statement.getMoreResults();
        statement.clearParameters();
        statement.setLargeMaxRows(0);
        PreparedStatement twin = idle.put(new Key(sql, traced), statement);
        if (twin != null) {
            twin.close();
        }
        if (idle.size() > capacity) {
            Iterator<PreparedStatement> eldest = idle.values().iterator();
            PreparedStatement unused = eldest.next();
            eldest.remove();
            unused.close();
        }
    }
}
