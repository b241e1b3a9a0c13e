package dev.corrosion.query;

import dev.corrosion.memory.Heap;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.query.plan.LongLists;
import dev.corrosion.query.rows.Keys;
import dev.corrosion.query.rows.StatementCache;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.ResultBytes;
import dev.corrosion.store.sqlite.UserSql;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Rewritten;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the statements of one evaluation.
 *
 * @param parameters parameters of the query as SQLite stores them
 * @param maxRows maximum number of rows per statement
 * @param maxBytes maximum size of the rows of a statement, and of the result
 * @param meter follows all statements of one update
 * @param clock monotonic nanoseconds
 */
record QueryRun(
        StatementCache statements,
        LongLists lists,
        List<@Nullable Object> parameters,
        int maxRows,
        long maxBytes,
        HeapMeter meter,
        LongSupplier clock) {

    /** Approximate heap for the id, key and index entries of a maintained row. */
    static final int ROW_OVERHEAD = 200;

    private static final int MAX_BOUND_VALUES = 200_000;

    /** Copies of one row that exist while it is written to the journal. */
    private static final int COPIES = 3;

    /**
     * Executes a statement.
     *
     * @param keys values of the parameters after those of the query
     * @param consumer receives the rows; each array is a new one
     * @throws CannotFollow if there are too many rows
     */
    void each(Connection snapshot, String sql, List<?> keys, Consumer<@Nullable Object[]> consumer)
            throws SQLException {
        Rewritten usual = UserSql.ofSubscribed(snapshot, sql, List.of());
        // A list whose texts are converted to times cannot be restored afterwards.
        String text = usual.suits(parameters)
                ? lists.restore(usual.sql())
                : UserSql.ofSubscribed(snapshot, lists.restore(sql), parameters).sql();
        PreparedStatement statement = statements.get(snapshot, text);
        bind(statement, keys);
        try (ResultSet rows = statement.executeQuery()) {
            int width = rows.getMetaData().getColumnCount();
            int count = 0;
            long bytes = 0;
            while (rows.next()) {
                if (++count > maxRows) {
                    throw tooMany();
                }
                long before = bytes;
                bytes += ROW_OVERHEAD;
                meter.allocated(ROW_OVERHEAD);
                meter.reserve(ROW_OVERHEAD);
                @Nullable Object[] values = new @Nullable Object[width];
                for (int i = 0; i < width; i++) {
                    values[i] = SqlValues.read(rows, i + 1, meter);
                    bytes += HeapMeter.sizeOf(values[i]);
                    requireFits(bytes);
                }
                Heap.require(COPIES * (bytes - before));
                consumer.accept(values);
            }
        } catch (HeapFullException e) {
            meter.close();
            // Another plan may need less.
            throw e.isTemporary() ? e : new CannotFollow(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the number of queries for single rows or groups beyond which one for all is faster, since each binds all lists. */
    int maxSingleQueries() {
        return lists.lists().isEmpty() ? Integer.MAX_VALUE : Math.max(1, MAX_BOUND_VALUES / parameters.size());
    }

    void requireFits(long bytes) {
        if (bytes > maxBytes) {
            throw new CannotFollow(ResultBytes.tooLarge(maxBytes));
        }
    }

    CannotFollow tooMany() {
        return new CannotFollow(
                "more than " + maxRows + " rows would have to be kept in memory: add a WHERE or a LIMIT");
    }

    /** Parameters that are used only in omitted parts of the query may be missing at the end. */
    private void bind(PreparedStatement statement, List<?> keys) throws SQLException {
        int count = statement.getParameterMetaData().getParameterCount();
        int own = Math.min(parameters.size(), count);
        for (int i = 0; i < own; i++) {
            SqlValues.bind(statement, i + 1, parameters.get(i));
        }
        for (int i = 0; i < keys.size(); i++) {
            SqlValues.bind(statement, parameters.size() + i + 1, Keys.bindable(keys.get(i)));
        }
    }

    /** Returns a part of a row. */
    static List<@Nullable Object> part(@Nullable Object[] values, int from, int length) {
        return Arrays.asList(values).subList(from, from + length);
    }
}
