package dev.corrosion.postgres.server;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.sql.PgStatement;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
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

    private final Translated translated;
    private final Connection connection;
    private final Running running;
    private final PreparedStatement statement;

    /** Set until the last row has been read. */
    private @Nullable ResultSet rows;

    private @Nullable ResultColumns columns;

    /** Number of rows that were changed or sent. */
    private long count;

    private boolean closed;

    private JdbcResult(Translated translated, Connection connection, Running running) throws SQLException {
        this.translated = translated;
        this.connection = connection;
        this.running = running;
        this.statement = translated.take(connection);
    }

    /**
     * Runs a statement up to its first row.
     *
     * @param known columns that the client expects; null if it knows none yet
     * @param sameSchema whether the schema is the one for which the statement was translated
     */
    static JdbcResult run(
            Translated translated,
            Connection connection,
            List<@Nullable Object> parameters,
            @Nullable ResultColumns known,
            boolean sameSchema,
            Running running)
            throws SQLException {
        running.check();
        JdbcResult result = new JdbcResult(translated, connection, running);
        try {
            result.start(parameters, known, sameSchema);
            return result;
        } catch (SQLException | RuntimeException e) {
            result.fail();
            throw e;
        }
    }

    private void start(List<@Nullable Object> parameters, @Nullable ResultColumns known, boolean sameSchema)
            throws SQLException {
        running.use(statement);
        for (int i = 0; i < parameters.size(); i++) {
            statement.setObject(i + 1, parameters.get(i));
        }
        boolean reads = translated.statement().kind() != PgStatement.Kind.WRITE;
        ResultSet found = reads ? statement.executeQuery() : statement.execute() ? statement.getResultSet() : null;
        if (found == null) {
            count = statement.getLargeUpdateCount();
            close();
            return;
        }
        rows = found;
        ResultColumns shape = shape(found, known, sameSchema);
        boolean hasRow = found.next();
        columns = shape.completedBy(hasRow ? found : null);
        if (!hasRow) {
            close();
        }
    }

    private ResultColumns shape(ResultSet rows, @Nullable ResultColumns known, boolean sameSchema) throws SQLException {
        ResultColumns last = known == null ? translated.columns() : known;
        if (sameSchema && last != null) {
            return last;
        }
        ResultSetMetaData found = rows.getMetaData();
        if (known != null) {
            if (!known.match(found)) {
                translated.forgetColumns();
                throw new PgException("0A000", Failure.CHANGED_COLUMNS);
            }
            return known;
        }
        return translated.columns(found);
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
                    shape.type(i).write(read(from, i + 1, body, meter), formats.isBinary(i), body);
                }
            }
            out.end();
            count++;
            if (!from.next()) {
                close();
                return true;
            }
        }
        return false;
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
            Translated.closeQuietly(statement);
        }
    }

    private void closeRows() {
        ResultSet open = rows;
        rows = null;
        if (open != null) {
            Translated.closeQuietly(open);
        }
    }

    /** Reads a value, and reserves the memory for appending it to a buffer, which may double. */
    static @Nullable Object read(ResultSet rows, int column, PgBuffer body, HeapMeter meter) throws SQLException {
        Object value = meter.read(rows, column);
        meter.reserve(ENCODING * HeapMeter.sizeOf(value) + (body.size() < LARGE_BUFFER ? 0 : 2L * body.size()));
        return value;
    }
}
