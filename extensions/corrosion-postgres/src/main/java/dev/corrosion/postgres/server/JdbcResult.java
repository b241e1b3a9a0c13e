package dev.corrosion.postgres.server;

import dev.corrosion.internal.Quietly;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.sql.PgStatement;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlValues;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Result of a statement that runs in SQLite. The next row is always read in advance, so that the database is released with the last
 * one, and not with the next message of the client.
 */
final class JdbcResult implements Result {

    /** Memory for encoding a value, as a multiple of its size. */
    private static final int ENCODING = 6;

    /** Size from which the growth of a buffer counts. */
    private static final int LARGE_BUFFER = 256 << 10;

    /** Size of the rows that a result may keep in memory. */
    private static final int MAX_KEPT = 16 << 20;

    /** Memory that a value needs in addition to its bytes. */
    private static final int OVERHEAD = 32;

    private final Translated translated;
    private final ZoneId zone;
    private final Connection connection;
    private final Running running;
    private final PreparedStatement statement;

    /** Set until the last row has been read. */
    private @Nullable ResultSet rows;

    private @Nullable ResultColumns columns;

    /** Number of rows that were changed or sent. */
    private long count;

    /** Values of the remaining rows, if they have been read in advance. */
    private @Nullable Iterator<@Nullable Object> kept;

    private boolean closed;

    private JdbcResult(Translated translated, Connection connection, ZoneId zone, Running running) throws SQLException {
        this.zone = zone;
        this.translated = translated;
        this.connection = connection;
        this.running = running;
        this.statement = translated.take(connection);
    }

    /**
     * Runs a statement up to its first row.
     *
     * @param known columns that the client expects; null if it knows none yet
     */
    static JdbcResult run(
            Translated translated,
            Connection connection,
            List<@Nullable Object> parameters,
            @Nullable ResultColumns known,
            ZoneId zone,
            Running running)
            throws SQLException {
        running.check();
        JdbcResult result = new JdbcResult(translated, connection, zone, running);
        try {
            result.start(parameters, known);
            return result;
        } catch (SQLException | RuntimeException e) {
            result.fail();
            throw e;
        }
    }

    private void start(List<@Nullable Object> parameters, @Nullable ResultColumns known) throws SQLException {
        running.use(statement);
        PlainSql.bind(statement, parameters.toArray());
        boolean reads = translated.statement().kind() != PgStatement.Kind.WRITE;
        ResultSet found = reads ? statement.executeQuery() : statement.execute() ? statement.getResultSet() : null;
        if (found == null) {
            count = statement.getLargeUpdateCount();
            close();
            return;
        }
        rows = found;
        ResultColumns shape = known == null ? translated.columns() : known;
        boolean hasRow = found.next();
        columns = shape.completedBy(hasRow ? found : null);
        if (!hasRow) {
            close();
        }
    }

    @Override
    public @Nullable ResultColumns columns() {
        return columns;
    }

    @Override
    public boolean send(MessageWriter out, Formats formats, long max) throws IOException, SQLException {
        ResultSet from = rows;
        ResultColumns shape = columns;
        if (from == null || shape == null) {
            return true;
        }
        int width = shape.names().size();
        formats.requireFits(width, "result");
        for (long sent = 0; max == 0 || sent < max; sent++) {
            running.check();
            PgBuffer body = out.begin('D').writeShort(width);
            for (int i = 0; i < width; i++) {
                try (HeapMeter meter = new HeapMeter()) {
                    Object value = kept == null ? read(from, i + 1, body, meter) : kept.next();
                    shape.type(i).write(value, formats.isBinary(i), zone, body);
                }
            }
            out.end();
            count++;
            if (kept == null ? !from.next() : !kept.hasNext()) {
                close();
                return true;
            }
        }
        return false;
    }

    /** Reads the remaining rows, in which SQLite would otherwise show the later writes of the same transaction. */
    void keepRows() throws SQLException {
        ResultSet from = rows;
        if (from == null || columns == null || kept != null) {
            return;
        }
        List<@Nullable Object> values = new ArrayList<>();
        long size = 0;
        try (HeapMeter meter = new HeapMeter()) {
            do {
                for (int i = 1; i <= columns.names().size(); i++) {
                    Object value = SqlValues.withoutDecimal(meter.read(from, i));
                    values.add(value);
                    size += OVERHEAD + HeapMeter.sizeOf(value);
                }
                if (size > MAX_KEPT) {
                    throw new PgException(
                            "54000", "an open result has more than 16 MB left: read or close it before the next write");
                }
            } while (from.next());
        }
        kept = values.iterator();
    }

    @Override
    public boolean isOpen() {
        return !closed;
    }

    @Override
    public String tag() {
        return translated.statement().tag() + ' ' + count;
    }

    /** Keeps the statement for the next execution. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            closeRows();
            translated.giveBack(connection, statement);
        }
    }

    private void fail() {
        if (!closed) {
            closed = true;
            closeRows();
            Quietly.close(statement);
        }
    }

    private void closeRows() {
        Quietly.close(rows);
        rows = null;
        kept = null;
    }

    /** Reads a value, and reserves the memory for appending it to a buffer, which may double. */
    static @Nullable Object read(ResultSet rows, int column, PgBuffer body, HeapMeter meter) throws SQLException {
        Object value = SqlValues.withoutDecimal(meter.read(rows, column));
        meter.reserve(ENCODING * HeapMeter.sizeOf(value) + (body.size() < LARGE_BUFFER ? 0 : 2L * body.size()));
        return value;
    }
}
