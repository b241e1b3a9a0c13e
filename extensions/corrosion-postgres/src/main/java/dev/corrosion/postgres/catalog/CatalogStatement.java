package dev.corrosion.postgres.catalog;

import dev.corrosion.internal.Quietly;
import dev.corrosion.sql.PlainSql;
import java.lang.reflect.Method;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Statement that borrows a connection when it is executed and returns it when the result is closed. Until then it only keeps its text and
 * parameters.
 */
final class CatalogStatement extends PartialJdbcProxy {

    private final CatalogConnection connection;
    private final String sql;

    /** Values by the numbers of their parameters. */
    private final Map<Integer, @Nullable Object> parameters = new HashMap<>();

    private @Nullable Lease lease;
    private @Nullable PreparedStatement running;
    private @Nullable CatalogResult open;
    private boolean closed;

    CatalogStatement(CatalogConnection connection, String sql) {
        this.connection = connection;
        this.sql = sql;
    }

    @Override
    @Nullable Object call(Method method, @Nullable Object[] arguments) throws SQLException {
        switch (method.getName()) {
            case "executeQuery" -> {
                return execute();
            }
            case "setObject" -> parameters.put((Integer) Objects.requireNonNull(arguments[0]), arguments[1]);
            case "cancel" -> cancel();
            case "close" -> {
                closed = true;
                release();
            }
            default -> throw unsupported(method);
        }
        return null;
    }

    private ResultSet execute() throws SQLException {
        try {
            PreparedStatement prepared = prepare();
            for (Map.Entry<Integer, @Nullable Object> parameter : parameters.entrySet()) {
                prepared.setObject(parameter.getKey(), parameter.getValue());
            }
            CatalogResult found = new CatalogResult(this, prepared.executeQuery());
            open = found;
            return proxy(ResultSet.class, found);
        } catch (Throwable e) {
            release();
            throw e;
        }
    }

    private PreparedStatement prepare() throws SQLException {
        if (closed) {
            throw new SQLException("the statement is closed", "08003");
        }
        release();
        Lease borrowed = connection.borrow(this);
        lease = borrowed;
        PreparedStatement prepared = PlainSql.prepare(borrowed.connection(), sql);
        synchronized (this) {
            running = prepared;
        }
        return prepared;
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
