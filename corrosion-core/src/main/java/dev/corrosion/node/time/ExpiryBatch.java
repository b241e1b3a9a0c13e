package dev.corrosion.node.time;

import dev.corrosion.Row;
import dev.corrosion.crdt.replica.Recorder;
import dev.corrosion.jdbc.RolledBackException;
import dev.corrosion.jdbc.TransactionRunner;
import dev.corrosion.node.replication.LocalWriter;
import dev.corrosion.node.runtime.NodeContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/**
 * One transaction that deletes expired rows. With several rows, it is rolled back as soon as it has changed more than
 * {@link ExpiryPace#MAX_CHANGED}. It runs on the writer thread; its results may be read once it has ended.
 */
final class ExpiryBatch implements TransactionRunner.Body {

    private final NodeContext context;
    private final LocalWriter writer;
    private final ExpiringTable table;
    private final long before;
    private final Set<String> except;
    private final int size;

    private volatile List<Row> rows = List.of();
    private volatile long deleted;
    private volatile long changed;
    private volatile long took;
    private volatile boolean failed;

    ExpiryBatch(
            NodeContext context, LocalWriter writer, ExpiringTable table, long before, Set<String> except, int size) {
        this.context = context;
        this.writer = writer;
        this.table = table;
        this.before = before;
        this.except = except;
        this.size = size;
    }

    @Override
    public void run(Connection connection) throws SQLException {
        Recorder recorder = context.replica().recorder();
        long begun = context.loop().now();
        rows = table.first(connection, before, except, size);
        long limit = rows.size() > 1 ? ExpiryPace.MAX_CHANGED : Long.MAX_VALUE;
        recorder.limitChangedRows(limit);
        try {
            deleted = writer.write(connection, List.of(table.delete(before, except, size)), false)
                    .rowsAffected();
        } catch (RuntimeException e) {
            failed = true;
            throw recorder.changedRows() > limit ? new RolledBackException() : e;
        } finally {
            changed = recorder.changedRows();
            took = context.loop().now() - begun;
        }
    }

    /** Returns the IDs of the expired rows that it has found. */
    List<String> ids() {
        return rows.stream().map(ExpiringTable::idOf).toList();
    }

    /** Returns whether further rows may have expired. */
    boolean isFull() {
        return rows.size() == size;
    }

    long deleted() {
        return deleted;
    }

    long changed() {
        return changed;
    }

    /** Returns the nanoseconds for which it has kept the writer busy. */
    long took() {
        return took;
    }

    /** Returns whether the deletion itself has failed, and not the wait for it or the commit. */
    boolean hasFailed() {
        return failed;
    }
}
