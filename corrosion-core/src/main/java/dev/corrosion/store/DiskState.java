package dev.corrosion.store;

import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.SlicedIo;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Whether the disk refuses writes. A commit alone does not show that it has room again, since small ones fit into blocks that the
 * WAL already has. Changed on the writer thread, read by any.
 */
final class DiskState {

    /** Space that a disk must have to count as no longer full. */
    private static final int ROOM_BYTES = 256 << 10;

    private static final int PAGE_BYTES = 4096;

    /** A disk with a little room refuses and takes writes in turns. */
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final QueuedLog log = new QueuedLog(DiskState.class);

    private final Path database;
    private final Path probe;
    private long loggedAt = System.nanoTime() - QUIET_NANOS;
    private boolean logged;
    private volatile @Nullable String error;

    DiskState(Path database) {
        this.database = database;
        this.probe = database.resolveSibling(database.getFileName() + ".probe");
    }

    /** Returns why a write failed, if the disk was full or read-only and has not recovered. */
    Optional<String> error() {
        return Optional.ofNullable(error);
    }

    /** Records the failure of a write, whatever its cause. */
    void failed(Throwable reason) {
        SQLException refusal = SqlErrors.diskRefusal(reason);
        if (refusal != null) {
            if (!logged && System.nanoTime() - loggedAt >= QUIET_NANOS) {
                logged = true;
                loggedAt = System.nanoTime();
                log.error(
                        "Cannot write {}; the node tries again until it can: {}", database, SqlErrors.explain(refusal));
            }
            error = SqlErrors.explain(refusal);
        }
    }

    /** Records a commit that has changed rows after an {@link #error}. */
    void written() {
        if (write(ROOM_BYTES, false)) {
            if (logged) {
                log.info("Resolved: {} can be written again", database);
            }
            logged = false;
            error = null;
        }
    }

    /** Writes and flushes a page, and returns when the disk has answered. Any thread. */
    void probe() {
        write(PAGE_BYTES, true);
    }

    /** Writes a file, since the reported free space tells neither quotas nor the blocks that are reserved for root. */
    private synchronized boolean write(int bytes, boolean flush) {
        try (FileChannel file = FileChannel.open(
                probe, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            SlicedIo.output(file).write(new byte[bytes]);
            if (flush) {
                file.force(false);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
