package dev.corrosion.postgres.catalog;

import dev.corrosion.internal.Quietly;
import dev.corrosion.sql.PlainSql;
import java.lang.reflect.Method;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Statement that borrows a connection when it is executed and returns it when the result is closed. Until then it only keeps its text and
 * parameters.
 */
final class CatalogStatement extends PartialJdbcProxy {

    private record Setter(Method method, List<@Nullable Object> arguments) {}

    private final CatalogConnection connection;
    private final @Nullable String sql;

    /** Last call of each setter, and of those of parameters for each parameter. */
    private final Map<String, Setter> setters = new LinkedHashMap<>();

    private @Nullable Lease lease;
    private @Nullable PreparedStatement running;
    private @Nullable ResultSet result;
    private @Nullable CatalogResult open;
    private boolean closed;

    /** @param sql text of a prepared statement; otherwise null */
    CatalogStatement(CatalogConnection connection, @Nullable String sql) {
        this.connection = connection;
        this.sql = sql;
    }

    @Override
    @Nullable Object call(Method method, @Nullable Object[] arguments) throws Throwable {
        String name = method.getName();
        if (name.startsWith("set")) {
            boolean parameter = arguments.length > 1;
            setters.put(parameter ? "parameter " + arguments[0] : name, new Setter(method, Arrays.asList(arguments)));
            return null;
        }
        switch (name) {
            case "executeQuery", "execute" -> {
                String text = arguments.length > 0 ? (String) arguments[0] : sql;
                ResultSet rows = execute(text == null ? "" : text);
                return name.equals("execute") ? (Object) true : rows;
            }
            case "getResultSet" -> {
                return result;
            }
            case "getMetaData" -> {
                return metaData();
            }
            case "clearParameters" -> {
                setters.clear();
                return null;
            }
            case "cancel" -> {
                cancel();
                return null;
            }
            case "close" -> {
                closed = true;
                release();
                return null;
            }
            case "isClosed" -> {
                return closed;
            }
            case "getUpdateCount" -> {
                return -1;
            }
            case "getLargeUpdateCount" -> {
                return -1L;
            }
            case "getMoreResults" -> {
                return false;
            }
            case "getWarnings", "clearWarnings" -> {
                return null;
            }
            default -> throw unsupported(method);
        }
    }

    private ResultSet execute(String text) throws Throwable {
        try {
            PreparedStatement prepared = prepare(text);
            for (Setter setter : setters.values()) {
                forward(prepared, setter.method, setter.arguments.toArray());
            }
            CatalogResult found = new CatalogResult(this, prepared.executeQuery());
            ResultSet rows = proxy(ResultSet.class, found);
            open = found;
            result = rows;
            return rows;
        } catch (Throwable e) {
            release();
            throw e;
        }
    }

    private PreparedStatement prepare(String text) throws SQLException {
        if (closed) {
            throw new SQLException("the statement is closed", "08003");
        }
        release();
        Lease borrowed = connection.borrow(this);
        lease = borrowed;
        PreparedStatement prepared = PlainSql.prepare(borrowed.connection(), text);
        synchronized (this) {
            running = prepared;
        }
        return prepared;
    }

    /** Returns a copy, which needs no connection. */
    private ResultSetMetaData metaData() throws SQLException {
        if (sql == null) {
            throw new SQLException("the statement is not prepared");
        }
        try {
            return CatalogColumns.copy(prepare(sql).getMetaData());
        } finally {
            release();
        }
    }

    /** Returns the name of a function by its number; {@code -} for none. */
    String functionName(Object number) {
        Lease used = lease;
        return used == null ? number.toString() : used.functionName(Long.parseLong(number.toString()));
    }

    /** Cancels only this statement: afterwards another session may have the connection. */
    private synchronized void cancel() throws SQLException {
        if (running != null) {
            running.cancel();
        }
    }

    /** Called when a result is closed, maybe after the statement has been executed again. */
    void closed(CatalogResult rows) {
        if (rows == open) {
            release();
        }
    }

    /** Gives the connection back. */
    void release() {
        Lease borrowed = lease;
        lease = null;
        result = null;
        open = null;
        if (borrowed == null) {
            return;
        }
        connection.released(this);
        closeRunning();
        borrowed.close();
    }

    private synchronized void closeRunning() {
        Quietly.close(running); // the statement has reported its error already
        running = null;
    }
}
