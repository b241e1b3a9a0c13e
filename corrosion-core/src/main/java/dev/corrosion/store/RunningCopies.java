package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.store.sqlite.CopyProgress;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Copies of the database in progress. The snapshot of a copy keeps the WAL from being emptied for seconds or minutes, so
 * the writer thread does not try it meanwhile. Afterwards, the thread of the copy moves the content of the WAL into the
 * database, while writes continue. Thread-safe.
 */
final class RunningCopies {

    /** Runs a checkpoint while the writer thread continues. */
    private final SqlConsumer<Connection> checkpoint;

    private int running;

    /** Whether the copies in progress have to end, since the WAL has become too large. */
    private volatile boolean cancelled;

    RunningCopies(SqlConsumer<Connection> checkpoint) {
        this.checkpoint = checkpoint;
    }

    /**
     * Runs a copy.
     *
     * @param connection of the copy
     * @throws CorrosionException if it was cancelled by {@link #cancel}
     */
    void run(Connection connection, SqlConsumer<CopyProgress> copy, CopyProgress progress) throws SQLException {
        begin();
        try {
            copy.accept((written, expected) -> !cancelled && progress.onProgress(written, expected));
        } catch (SQLException e) {
            if (cancelled) {
                throw new CorrosionException(
                        "the copy was cancelled because the WAL has reached " + (Checkpointer.COPY_BYTES >> 20)
                                + " MiB meanwhile; repeat it when fewer changes are written, or on another node",
                        e);
            }
            throw e;
        } finally {
            end(connection);
        }
    }

    private synchronized void begin() {
        running++;
    }

    private void end(Connection connection) throws SQLException {
        try {
            checkpoint.accept(connection);
        } finally {
            synchronized (this) {
                running--;
                if (running == 0) {
                    cancelled = false;
                }
            }
        }
    }

    synchronized boolean isAny() {
        return running > 0;
    }

    /** Cancels the copies in progress, if any. */
    synchronized void cancel() {
        cancelled = running > 0;
    }
}
