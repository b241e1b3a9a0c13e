package dev.corrosion.postgres.server;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.sql.CopyOptions;
import dev.corrosion.postgres.sql.PgStatement;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import dev.corrosion.sql.PlainSql;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Inserts the rows of COPY ... FROM STDIN. It takes the node's writer only when it has many rows or all, so that a slow client with
 * little data does not hold up others.
 */
final class CopyInsert implements AutoCloseable {

    /** Size of the rows from which they are written. */
    private static final int FULL = 2 << 20;

    /** Memory that a value needs in addition to its bytes. */
    private static final int OVERHEAD = 32;

    private final Statements statements;
    private final PgStatement statement;
    private final boolean binary;
    private final Running running;
    private final List<List<@Nullable Object>> rows = new ArrayList<>();
    private @Nullable PreparedStatement insert;
    private final HeapMeter meter = new HeapMeter();
    private int size;
    private long count;

    CopyInsert(Statements statements, PgStatement statement, CopyOptions options, Running running) {
        this.statements = statements;
        this.statement = statement;
        this.binary = options.format() == CopyOptions.Format.BINARY;
        this.running = running;
    }

    /** Decodes a row and keeps it. */
    void add(List<byte @Nullable []> fields) {
        count++;
        int width = statement.parameters().size();
        if (fields.size() != width) {
            String what =
                    fields.size() < width ? "no value for column " + (fields.size() + 1) : "more values than columns";
            throw new PgException("22P04", what + ", row " + count);
        }
        List<@Nullable Object> row = new ArrayList<>(width);
        for (int i = 0; i < width; i++) {
            byte[] field = fields.get(i);
            meter.allocated(OVERHEAD + HeapMeter.sizeOf(field));
            row.add(field == null ? null : decode(i, field));
            size += OVERHEAD + (field == null ? 0 : field.length);
        }
        rows.add(row);
    }

    private Object decode(int column, byte[] field) {
        PgType type = statement.parameters().get(column);
        try {
            return (type == null ? PgType.TEXT : type).decode(field, binary, statements.zone());
        } catch (PgException e) {
            throw new PgException(e.sqlState(), e.getMessage() + ", row " + count + ", column " + (column + 1));
        }
    }

    void writeIfFull() throws SQLException {
        if (size >= FULL) {
            write();
        }
    }

    private void write() throws SQLException {
        PreparedStatement open = insert;
        if (open == null) {
            open = statements.transaction().writing(false).prepareStatement(statement.sql());
            insert = open;
            running.use(open);
        }
        for (List<@Nullable Object> row : rows) {
            PlainSql.bind(open, row.toArray());
            open.addBatch();
        }
        open.executeBatch();
        rows.clear();
        size = 0;
    }

    /** Writes the remaining rows. Returns the number of all. */
    long finish() throws SQLException {
        if (!rows.isEmpty()) {
            write();
        }
        return count;
    }

    @Override
    public void close() throws SQLException {
        if (insert != null) {
            insert.close();
        }
    }
}
