package dev.corrosion.store.sqlite;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.Quietly;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.binding.ParameterBinder;
import dev.corrosion.sql.binding.ParsedStatement;
import dev.corrosion.store.sqlite.rewrite.ResultDecimals;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Rewritten;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.CoreResultSet;

/** Runs statements of users. */
public final class Statements {

    /** Maximum number of rows that the RETURNING clauses of one transaction may return in total. */
    public static final int MAX_RETURNED_ROWS = 10_000;

    private static final int BATCH_ROWS = 256;
    private static final int BATCH_BYTES = 256 << 10;

    private Statements() {}

    /**
     * Result of a statement that writes.
     *
     * @param rows number of rows inserted, updated or deleted
     * @param returned rows of its RETURNING clause; empty if it has none
     */
    public record Executed(long rows, List<Row> returned) {}

    /**
     * Runs a statement that writes, and keeps it prepared: for a replicated table, preparing takes longer than running.
     *
     * @param maxReturned maximum number of rows that RETURNING may return
     * @param copy whether the values stay as an earlier release has stored them, and are not rounded
     * @throws CorrosionException if it is another statement, its parameters do not match, or it returns more rows
     */
    public static Executed execute(PreparedStatements statements, Statement statement, int maxReturned, boolean copy)
            throws SQLException {
        ParsedStatement parsed = ParsedStatement.parse(statement);
        parsed.requireWrite();
        Rewritten rewritten = copy
                ? Rewritten.unchanged(parsed.sql())
                : UserSql.of(statements.connection(), parsed.sql(), parsed.values());
        String sql = rewritten.sql();
        if (sql.length() > PreparedStatements.MAX_KEPT_LENGTH) {
            try (PreparedStatement once = statements.prepareOnce(sql)) {
                return execute(once, parsed, rewritten.decimals(), maxReturned);
            }
        }
        PreparedStatement kept = statements.get(sql);
        try {
            return execute(kept, parsed, rewritten.decimals(), maxReturned);
        } finally {
            statements.forgetParameters(sql, kept);
        }
    }

    private static Executed execute(
            PreparedStatement prepared, ParsedStatement parsed, ResultDecimals decimals, int maxReturned)
            throws SQLException {
        parsed.bind(prepared);
        if (!prepared.execute()) {
            return new Executed(prepared.getLargeUpdateCount(), List.of());
        }
        // RETURNING: one row per changed row, and SQLite completes the statement when all are read
        try (ResultSet rows = prepared.getResultSet()) {
            List<Row> returned = new ArrayList<>();
            Supplier<String> tooMany = () -> "the RETURNING clauses of the transaction return more than "
                    + MAX_RETURNED_ROWS + " rows: return fewer, or use several transactions";
            read(rows, decimals, addTo(returned, maxReturned, tooMany));
            return new Executed(returned.size(), returned);
        }
    }

    /**
     * Runs a query that tracing agents do not record.
     *
     * @throws CorrosionException if it is another statement, or its parameters do not match
     */
    public static List<Row> query(Connection connection, Statement statement) throws SQLException {
        return query(connection, statement, Integer.MAX_VALUE, false);
    }

    /**
     * Runs a query whose result must fit into memory.
     *
     * @param maxRows maximum number of rows; reading stops there
     * @param traced see {@link PlainSql#prepare(Connection, String, boolean)}
     * @throws CorrosionException if the result has more rows, it is another statement, or its parameters do not match
     */
    public static List<Row> query(Connection connection, Statement statement, int maxRows, boolean traced)
            throws SQLException {
        List<Row> result = new ArrayList<>();
        forEachRow(
                connection,
                statement,
                traced,
                addTo(result, maxRows, () -> "the result has more than " + maxRows + " rows: add a WHERE or a LIMIT"));
        return result;
    }

    /** Runs a query and passes on each row. */
    public static void forEachRow(Connection connection, Statement statement, boolean traced, Consumer<Row> action)
            throws SQLException {
        ParsedStatement parsed = ParsedStatement.parse(statement);
        parsed.requireQuery();
        PreparedStatements idle = PreparedStatements.idle(connection, traced);
        Rewritten rewritten = UserSql.of(connection, parsed.sql(), parsed.values());
        String sql = rewritten.sql();
        PreparedStatement known = idle.take(sql);
        PreparedStatement prepared = known == null ? PlainSql.prepare(connection, sql, traced) : known;
        boolean kept = false;
        try {
            parsed.bind(prepared);
            read(prepared.executeQuery(), rewritten.decimals(), action);
            if (known != null || PreparedStatements.mayKeep(parsed.verb(), sql)) {
                idle.put(sql, prepared);
                kept = true;
            }
        } finally {
            if (!kept) {
                Quietly.close(prepared); // SQLite would repeat the error of the execution
            }
        }
    }

    /**
     * Returns a query to subscribe to, with numbered parameters and SQLite's values, after the checks of {@link #query}.
     *
     * @throws CorrosionException if it is another statement, or its parameters do not match
     */
    public static Statement requireQuery(Statement statement) {
        ParsedStatement parsed = ParsedStatement.parse(ParameterBinder.STANDARD.bindSubscribed(statement));
        parsed.requireQuery();
        return new Statement(parsed.sql(), parsed.values(), Map.of());
    }

    private static Consumer<Row> addTo(List<Row> result, int maxRows, Supplier<String> tooMany) {
        long[] bytes = {0};
        HeapMeter meter = new HeapMeter();
        return row -> {
            if (result.size() == maxRows) {
                throw new CorrosionException(tooMany.get());
            }
            long size = ResultBytes.of(row);
            meter.allocated(size);
            bytes[0] += size;
            if (bytes[0] > ResultBytes.MAX) {
                throw new CorrosionException(ResultBytes.tooLarge(ResultBytes.MAX));
            }
            result.add(row);
        };
    }

    private static void read(ResultSet rows, ResultDecimals decimals, Consumer<Row> action) throws SQLException {
        // The driver has just read the names, and its metadata would ask SQLite again.
        List<String> columns = rows instanceof CoreResultSet own ? List.of(own.colsMeta) : PlainSql.columns(rows);
        long stack = DriverConnection.lackedStack(rows);
        if (stack == 0) {
            while (rows.next()) {
                action.accept(row(rows, columns, decimals));
            }
            return;
        }
        // A change of thread costs as much as many rows. Batches start small, since the action may want only the first
        // rows.
        boolean more = true;
        for (int size = 1; more; size = Math.min(2 * size, BATCH_ROWS)) {
            List<Row> batch = new ArrayList<>();
            int limit = size;
            try {
                more = NativeStack.run(stack, () -> fill(batch, limit, rows, columns, decimals));
            } finally {
                batch.forEach(action); // also the rows before a failure
            }
        }
    }

    /** Returns whether more rows may follow. */
    private static boolean fill(
            List<Row> batch, int limit, ResultSet rows, List<String> columns, ResultDecimals decimals)
            throws SQLException {
        for (long bytes = 0; batch.size() < limit && bytes < BATCH_BYTES; ) {
            if (!rows.next()) {
                return false;
            }
            Row row = row(rows, columns, decimals);
            batch.add(row);
            bytes += ResultBytes.of(row);
        }
        return true;
    }

    private static Row row(ResultSet rows, List<String> columns, ResultDecimals decimals) throws SQLException {
        HeapMeter meter = new HeapMeter();
        @Nullable Object[] values = new @Nullable Object[columns.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = SqlValues.read(rows, i + 1, meter);
        }
        return decimals.row(columns, values);
    }
}
