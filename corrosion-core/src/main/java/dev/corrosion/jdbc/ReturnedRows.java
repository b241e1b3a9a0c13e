package dev.corrosion.jdbc;

import dev.corrosion.memory.Heap;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;

/** The driver's result of a RETURNING, whose statement can be ended before the application has read all rows. */
final class ReturnedRows implements InvocationHandler {

    private final ResultSet rows;
    private final PreparedStatements statements;
    private final Queue<List<@Nullable Object>> unread = new ArrayDeque<>();

    /** The present row, if the driver has left it. */
    private @Nullable List<@Nullable Object> row;

    private int number;
    private boolean ended;
    private boolean wasNull;

    ReturnedRows(ResultSet rows, PreparedStatements statements) {
        this.rows = rows;
        this.statements = statements;
    }

    /** Takes the remaining rows into memory, and ends the statement. */
    void readAhead() throws SQLException {
        int columns = rows.getMetaData().getColumnCount();
        if (number > 0 && row == null) {
            row = SqlValues.readAll(rows, 1, columns);
        }
        for (long bytes = 0; rows.next(); Heap.require(bytes)) {
            List<@Nullable Object> values = SqlValues.readAll(rows, 1, columns);
            unread.add(values);
            bytes += values.stream().mapToLong(HeapMeter::sizeOf).sum();
        }
        // With a maximum of rows, the driver stops early. Closing the result would take its metadata.
        ((CoreStatement) rows.getStatement()).pointer.safeRunInt(DB::reset);
        ended = true;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] given)
            throws SQLException {
        String name = method.getName();
        @Nullable Object[] args = given == null ? new Object[0] : given;
        if (name.equals("next")) {
            number++;
            row = unread.poll();
            return row != null || (!ended && rows.next());
        }
        if (row == null) {
            return name.equals("isBeforeFirst") && number == 0 ? true : Proxies.invoke(rows, method, args);
        }
        return switch (name) {
            case "wasNull" -> wasNull;
            case "getRow" -> number;
            case "isFirst" -> number == 1;
            case "isAfterLast" -> false;
            default ->
                name.startsWith("get") && args.length > 0 ? get(row, method, args) : Proxies.invoke(rows, method, args);
        };
    }

    /** Lets the driver convert the value, as it does for the other rows. */
    private @Nullable Object get(List<@Nullable Object> values, Method getter, @Nullable Object[] args)
            throws SQLException {
        int column = args[0] instanceof Integer index ? index : rows.findColumn((String) args[0]);
        if (column < 1 || column > values.size()) {
            throw new SQLException("the result has no column " + column);
        }
        Object value = values.get(column - 1);
        wasNull = value == null;
        @Nullable Object[] own = args.clone();
        own[0] = args[0] instanceof Integer ? (Object) 1 : "v";
        try (ResultSet one = statements.query("SELECT ? AS v", value)) {
            one.next();
            return Proxies.invoke(one, getter, own);
        }
    }
}
