package dev.corrosion.store;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.store.file.FileGuard;
import dev.corrosion.store.file.UnusedSpace;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.SizeLimits;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/**
 * Limits the size of the WAL. SQLite moves its content into the database as far as the oldest snapshot allows, but
 * restarts the WAL only at a moment without readers. Under constantly overlapping reads there is no such moment, so
 * this class creates one. Writer thread only, between transactions.
 */
final class Checkpointer {

    /**
     * Growth beyond the truncated size at which a checkpoint is due. It is small, so that nearly all commits overwrite
     * blocks that the file has: to flush a file that has grown takes longer.
     */
    static final long MARGIN_BYTES = 128L << 10;

    /**
     * Transactions after which the WAL is flushed in the background. A checkpoint flushes it first, and writes would wait
     * for megabytes on a node that only receives.
     */
    static final int FLUSH_INTERVAL = 64;

    /** Small transactions for which the checkpoint of a large one may wait. */
    private static final int MAX_POSTPONED = 16;

    /** Size from which reads are paused for a moment, to empty the WAL if no long read is in progress. */
    static final long PAUSE_BYTES = 32L << 20;

    /** Size from which long reads are cancelled. The WAL grows beyond it by two large transactions at most. */
    static final long STOP_BYTES = 64L << 20;

    /** Size from which copies of the database are cancelled. */
    static final long COPY_BYTES = 1L << 30;

    /** Maximum time for which reads and writes wait for reads in progress, below {@link #STOP_BYTES}. */
    static final Duration PAUSE = Duration.ofMillis(100);

    /** Time that a read in progress has left when the WAL reaches {@link #STOP_BYTES}. */
    static final Duration STOP_AFTER = Duration.ofSeconds(2);

    /** Maximum time for which another program that reads the file can delay a checkpoint. */
    private static final int FOREIGN_READERS_MILLIS = 200;

    /** Maximum time by which overwriting deleted content delays a close. */
    private static final Duration OVERWRITE_TIME = Duration.ofSeconds(10);

    private static final String LEFT_OVER = "Deleted content may remain in {}: {}";

    private static final String STOPPED =
            "the read was cancelled because it kept the WAL from being emptied, which has reached " + (STOP_BYTES >> 20)
                    + " MiB. Retry it, and read less at once or write less meanwhile";

    private static final NodeLog log = new NodeLog(Checkpointer.class);

    private final Connection connection;
    private final ConnectionSetup setup;
    private final Path file;
    private final Path wal;
    private final ReaderPool readers;
    private final FileGuard files;
    private final RunningCopies copies;
    private final Runnable flushSoon;
    private int unflushed;
    private long due = nextAfter(0);
    private long last;

    /** Small transactions until a postponed checkpoint. */
    private int postponed;

    private boolean hasRunFull;

    /** Whether the last checkpoint has moved all of the WAL into the file. */
    private boolean complete;

    /** Checkpoints that have ended. Each flushes the files. */
    final LongAdder count = new LongAdder();

    Checkpointer(
            Connection connection,
            ConnectionSetup setup,
            Path file,
            ReaderPool readers,
            FileGuard files,
            RunningCopies copies,
            Runnable flushSoon) {
        this.flushSoon = flushSoon;
        this.connection = connection;
        this.setup = setup;
        this.file = file;
        this.wal = SqliteDatabase.wal(file);
        this.readers = readers;
        this.files = files;
        this.copies = copies;
    }

    /**
     * Runs a checkpoint if the WAL has grown enough; called after each transaction.
     *
     * @param waiting returns the number of tasks that wait for the writer
     * @throws SQLException if the file or its disk is no longer reliable
     */
    void afterTransaction(IntSupplier waiting) throws SQLException {
        if (++unflushed == FLUSH_INTERVAL) {
            unflushed = 0;
            flushSoon.run();
        }
        long bytes = walBytes();
        if (bytes < last) {
            // The WAL has restarted: its file was truncated to one step and is filled from the start.
            due = nextAfter(bytes);
        }
        long growth = bytes - last;
        last = bytes;
        if (bytes < due || (bytes < COPY_BYTES && copies.isAny())) {
            return;
        }
        if (isPostponed(bytes, growth, waiting)) {
            return;
        }
        postponed = 0;
        copies.cancel();
        due = bytes + SizeLimits.WAL_STEP_BYTES;
        try {
            checkpoint("PASSIVE");
            if (bytes >= STOP_BYTES) {
                if (!truncate(readers.pauseOrStop(STOP_AFTER, STOPPED))) {
                    log.warn(
                            "The WAL {} has grown to {} MiB and cannot be emptied; look for a read that does not"
                                    + " end, or another program that has the database open",
                            wal,
                            bytes >> 20);
                    due = bytes + bytes / 2; // do not wait for the same reader again soon
                    return;
                }
            } else if (bytes >= PAUSE_BYTES) {
                truncate(readers.pause(PAUSE));
            }
            if (complete) {
                note(setup::checkpointed);
            }
            last = walBytes();
            due = nextAfter(last);
        } catch (SQLException e) {
            if (SqlErrors.isFatal(e)) {
                throw e;
            }
            log.warn("Failed to checkpoint the WAL {}: {}", wal, SqlErrors.explain(e));
        }
    }

    /** Postpones no more checkpoints, since the free space that the disk reports has not been enough. */
    void diskRefused() {
        hasRunFull = true;
    }

    /** Returns whether writes that have waited for a large transaction go first, so that they do not wait for its checkpoint as well. */
    private boolean isPostponed(long bytes, long growth, IntSupplier waiting) {
        if (hasRunFull) {
            return false;
        }
        if (growth < STOP_BYTES) {
            return --postponed > 0 && growth < MARGIN_BYTES && waiting.getAsInt() > 0;
        }
        if (bytes - growth >= STOP_BYTES || file.toFile().getUsableSpace() < 2 * (STOP_BYTES + growth)) {
            return false;
        }
        flushSoon.run();
        postponed = Math.min(waiting.getAsInt(), MAX_POSTPONED);
        return postponed > 0;
    }

    private static long nextAfter(long bytes) {
        return bytes <= SizeLimits.WAL_STEP_BYTES
                ? SizeLimits.WAL_STEP_BYTES + MARGIN_BYTES
                : bytes + SizeLimits.WAL_STEP_BYTES;
    }

    /**
     * Empties the WAL, and returns false if a reader prevented it.
     *
     * @param paused whether all readers are paused
     */
    private boolean truncate(boolean paused) throws SQLException {
        if (!paused) {
            return false;
        }
        try {
            return checkpoint("TRUNCATE");
        } finally {
            readers.resume();
        }
    }

    /** Runs a checkpoint, and returns false if a reader prevented its completion. */
    private boolean checkpoint(String mode) throws SQLException {
        PlainSql.execute(connection, "PRAGMA busy_timeout = " + FOREIGN_READERS_MILLIS);
        complete = false;
        note(setup::checkpointing);
        // Raises the change counter in the file's header above that of the start, which identifies copies from
        // before it.
        note(ConnectionFactory::rewriteHeader);
        try (PreparedStatement statement = PlainSql.prepare(connection, "PRAGMA wal_checkpoint(" + mode + ")");
                ResultSet row = statement.executeQuery()) {
            boolean ended = row.next() && row.getInt(1) == 0;
            complete = ended && row.getLong(2) == row.getLong(3);
            return ended;
        } finally {
            count.increment();
            files.checkpointed();
            PlainSql.execute(connection, "PRAGMA busy_timeout = " + ConnectionFactory.BUSY_TIMEOUT_MILLIS);
        }
    }

    /** Writes something that only serves to recognize older files. */
    private void note(SqlConsumer<Connection> note) throws SQLException {
        try {
            note.accept(connection);
        } catch (SQLException e) {
            if (SqlErrors.isFatal(e)) {
                throw e;
            }
            log.debug("Failed to note a checkpoint in the database: {}", e.toString()); // possible on a full disk
        }
    }

    /** Runs the checkpoint of an orderly close, which leaves no deleted content in the files. Returns false if the WAL remains. */
    boolean finalCheckpoint() throws SQLException {
        boolean done = checkpoint("TRUNCATE");
        if (done) {
            overwriteUnusedSpace();
        } else {
            log.info(LEFT_OVER, wal, "another program is reading the database, so the WAL stays");
        }
        return done;
    }

    private void overwriteUnusedSpace() {
        long begun = System.nanoTime();
        try {
            // Keeps other programs from writing. The close that follows ends this transaction.
            PlainSql.execute(connection, "PRAGMA busy_timeout = 0");
            PlainSql.execute(connection, "BEGIN IMMEDIATE");
            long bytes = PlainSql.number(
                    connection, "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size");
            if (Files.size(wal) > 0 || Files.size(file) != bytes) {
                throw new IOException("another program has changed it");
            }
            List<Integer> roots = PlainSql.list(
                    connection, "SELECT rootpage FROM sqlite_schema WHERE rootpage > 0", row -> row.getInt(1));
            UnusedSpace.overwrite(file, roots, () -> System.nanoTime() - begun > OVERWRITE_TIME.toNanos());
        } catch (IOException | SQLException e) {
            log.warn(
                    LEFT_OVER,
                    file,
                    e.getMessage()
                            + ". The next stop tries again. To remove it for certain, start the node with an empty data directory, or restore a new backup");
        }
    }

    private long walBytes() {
        try {
            return files.walBytes(wal);
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException e) {
            log.warn("Failed to read the size of {}: {}", wal, e.toString());
            return due;
        }
    }
}
