package dev.corrosion.http;

import dev.corrosion.internal.access.BoundQuery;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.SqliteMessages;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Result of a query, encoded in chunks on demand. The first {@link #AHEAD} bytes are read immediately, so that a small result
 * releases its database connection as soon as the query has run, however slow the client is.
 *
 * <p>Not thread-safe, except for {@link #cancel}.
 */
final class QueryResult implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger("dev.corrosion.http");

    /** Approximate size of a chunk in bytes. */
    private static final int PIECE = 64 << 10;

    /** Number of bytes that are read when the query is run. */
    private static final int AHEAD = 1 << 20;

    private static final byte[] NOTHING = {};

    private final long start = System.nanoTime();
    private final Duration timeout;
    private final long maxRows;
    private final Deque<byte[]> ahead = new ArrayDeque<>();
    private final Connection connection;

    /** Volatile for {@link #cancel}, which is called by other threads. */
    private volatile @Nullable PreparedStatement statement;

    private @Nullable ResultSet rows;
    private Iterator<byte[]> pieces = Collections.emptyIterator();
    private int columns;
    private long count;
    private boolean failed;

    private QueryResult(Connection connection, Duration timeout, long maxRows) {
        this.connection = connection;
        this.timeout = timeout;
        this.maxRows = maxRows;
    }

    /**
     * Runs the query. Blocks until SQLite has returned the first rows.
     *
     * @param timeout maximum time until the whole result has been read, in whole seconds; zero for none
     * @param maxRows maximum number of rows
     */
    @SuppressWarnings("MustBeClosedChecker") // the result closes it
    static QueryResult open(DataSource database, BoundQuery query, Duration timeout, long maxRows) throws SQLException {
        QueryResult result = new QueryResult(database.getConnection(), timeout, maxRows);
        try {
            result.run(query);
            return result;
        } catch (SQLException | RuntimeException e) {
            result.close();
            throw e;
        }
    }

    private void run(BoundQuery query) throws SQLException {
        connection.setReadOnly(true);
        PreparedStatement prepared = query.prepare(connection, "");
        statement = prepared;
        limit(prepared);
        ResultSet found = prepared.executeQuery();
        rows = found;
        List<String> names = PlainSql.columns(found);
        columns = names.size();
        ahead.add(JsonLines.columns(names));
        int bytes = 0;
        HeapMeter meter = new HeapMeter();
        while (rows != null && bytes < AHEAD) {
            byte[] chunk = read();
            ahead.add(chunk);
            bytes += chunk.length;
            meter.allocated(chunk.length);
        }
    }

    /** Returns the next chunk, or null after the last one. If the query fails, the last chunk contains the error. May block. */
    byte @Nullable [] next() {
        byte[] chunk = ahead.poll();
        if (chunk == null && rows != null) {
            chunk = read();
        }
        return chunk;
    }

    /** Returns the whole result if it has been read without failure and is small, otherwise null. */
    byte @Nullable [] whole() {
        if (rows != null
                || failed
                || ahead.stream().mapToInt(chunk -> chunk.length).sum() > PIECE) {
            return null;
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        ahead.forEach(all::writeBytes);
        return all.toByteArray();
    }

    /** Whether the query failed, so that the last chunk contains an error. */
    boolean hasFailed() {
        return failed;
    }

    private byte[] read() {
        ByteArrayOutputStream chunk = new ByteArrayOutputStream();
        try {
            PreparedStatement running = statement;
            ResultSet from = rows;
            if (running == null || from == null) {
                return NOTHING;
            }
            boolean limited = false;
            while (chunk.size() < PIECE) {
                if (pieces.hasNext()) {
                    chunk.writeBytes(pieces.next());
                    continue;
                }
                if (!limited) {
                    limit(running); // between lines, where an error can be told
                    limited = true;
                }
                if (!from.next()) {
                    from.close(); // which keeps the statement prepared
                    chunk.writeBytes(JsonLines.endOfQuery(Duration.ofNanos(System.nanoTime() - start), null));
                    close();
                    break;
                }
                if (count == maxRows) {
                    throw new SQLException("the result exceeds the limit of " + maxRows + " rows");
                }
                count++;
                pieces = RowPieces.of(cells(from), cells -> JsonLines.row(count, cells))
                        .iterator();
            }
        } catch (SQLException | HeapFullException e) {
            failed = true;
            chunk.writeBytes(JsonLines.error(
                    e instanceof SQLException sql ? SqliteMessages.forClient(sql) : String.valueOf(e.getMessage())));
            close();
        }
        return chunk.toByteArray();
    }

    private List<@Nullable Object> cells(ResultSet from) throws SQLException {
        List<@Nullable Object> cells = new ArrayList<>(columns);
        HeapMeter meter = new HeapMeter();
        for (int i = 1; i <= columns; i++) {
            Object value = meter.read(from, i);
            boolean hasMoreDigits = value instanceof BigDecimal decimal && !Decimals.isKept(decimal);
            cells.add(hasMoreDigits ? value : SqlValues.withoutDecimal(value));
        }
        return cells;
    }

    /** Sets the timeout of the next step to the remaining time. */
    private void limit(PreparedStatement running) throws SQLException {
        if (!timeout.isZero()) {
            long left = timeout.toNanos() - (System.nanoTime() - start);
            if (left <= 0) {
                throw new SQLTimeoutException("the query exceeded its timeout of " + timeout.toSeconds() + " s");
            }
            running.setQueryTimeout((int) Duration.ofNanos(left).plusSeconds(1).toSeconds());
        }
    }

    /** Interrupts the query. May be called by any thread; does not block. */
    void cancel() {
        PreparedStatement running = statement;
        if (running != null) {
            try {
                running.cancel();
            } catch (SQLException e) {
                log.debug("Failed to cancel a query, which continues until its timeout: {}", e.toString());
            }
        }
    }

    /** Releases the database connection. Further calls have no effect. */
    @Override
    public void close() {
        rows = null;
        pieces = Collections.emptyIterator();
        try {
            connection.close();
        } catch (SQLException e) {
            log.warn("Failed to close a database connection: {}", e.toString());
        }
    }
}
