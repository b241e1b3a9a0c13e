package dev.corrosion.node.snapshot;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.store.Database;
import dev.corrosion.store.sqlite.CopyProgress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Snapshot files served to peers. A snapshot is created when a peer requests one, shared by all requests that follow
 * soon, and deleted when it has not been used for a while. The previous one is kept while a peer still reads it.
 * Thread-safe.
 */
public final class SnapshotFiles implements AutoCloseable {

    private static final QueuedLog log = new QueuedLog(SnapshotFiles.class);

    /** Maximum age of a snapshot for a new transfer. */
    static final Duration FRESH = Duration.ofMinutes(1);

    /** How long a snapshot is kept for peers that resume a transfer. */
    static final Duration KEPT = Duration.ofMinutes(10);

    /** How long requests fail after a snapshot could not be created, so that peers ask another member. */
    private static final Duration FAILING = Duration.ofSeconds(10);

    private static final String SUFFIX = ".snapshot-";

    /** A complete snapshot. */
    static final class Copy {
        final Path file;
        final String checksum;
        final long bytes;
        private final Object basis;
        private final long madeAt;
        private long usedAt;
        private int users;
        private boolean taken;

        private Copy(Path file, String checksum, long bytes, Object basis, long now) {
            this.basis = basis;
            this.file = file;
            this.checksum = checksum;
            this.bytes = bytes;
            this.madeAt = now;
            this.usedAt = now;
        }
    }

    private final Database database;
    private final EventLoop loop;
    private final Executor executor;
    private boolean making;
    private long made;
    private @Nullable Object basis = "";
    private @Nullable Long failedAt;
    private @Nullable Copy current;
    private @Nullable Copy former;

    /** Deletes files that a killed process has left. */
    public SnapshotFiles(Database database, EventLoop loop, Executor executor) {
        this.database = database;
        this.loop = loop;
        this.executor = executor;
        clean(database.file());
    }

    private static void clean(Path database) {
        Path directory = database.toAbsolutePath().getParent();
        if (directory == null) {
            return;
        }
        try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, database.getFileName() + SUFFIX + "*")) {
            for (Path file : left) {
                deleteAll(file);
            }
        } catch (IOException e) {
            log.warn("Failed to delete old snapshots of the database {}: {}", database, e.toString());
        }
    }

    /** Deletes a file, or a directory with files. */
    private static void deleteAll(Path file) throws IOException {
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> content = Files.newDirectoryStream(file)) {
                for (Path inside : content) {
                    Files.delete(inside);
                }
            }
        }
        Files.delete(file);
    }

    /**
     * Returns a snapshot for reading, to be returned with {@link #release}. Returns null while it is being created.
     *
     * @param checksum that of the snapshot that the peer has in part; empty for any
     */
    synchronized @Nullable Copy take(String checksum) {
        for (Copy copy : new Copy[] {current, former}) {
            boolean fits = copy != null && (copy.checksum.equals(checksum) || (copy == current && isFresh(copy)));
            if (copy != null && fits) {
                copy.taken = true;
                copy.users++;
                return copy;
            }
        }
        if (failedAt != null && loop.now() - failedAt < FAILING.toNanos()) {
            throw new CorrosionException("this node has just failed to create a snapshot");
        }
        Object now = basis;
        if (!making && now != null) {
            making = true;
            try {
                executor.execute(() -> make(now));
            } catch (RejectedExecutionException e) {
                making = false; // the peer asks again
            }
        }
        return null;
    }

    /**
     * Returns whether a new transfer may use this snapshot. The first transfer ignores a change of the basis (see
     * {@link #require}), since a snapshot that takes long to write might otherwise never be used.
     */
    private boolean isFresh(Copy copy) {
        return loop.now() - copy.madeAt < FRESH.toNanos() && (!copy.taken || copy.basis.equals(basis));
    }

    /**
     * Sets the basis of snapshots: the state of tombstone collection. A snapshot is shared with further peers only
     * while the basis equals the one with which it was written.
     *
     * @param now any value that can be compared; null to let peers wait
     */
    public synchronized void require(@Nullable Object now) {
        basis = now;
    }

    synchronized void release(Copy copy) {
        copy.users--;
        copy.usedAt = loop.now();
        if (copy != current && copy != former) {
            delete(copy);
        }
        loop.schedule(KEPT, this::expire);
    }

    private synchronized void expire() {
        Copy copy = current;
        if (copy != null && copy.users == 0 && loop.now() - copy.usedAt >= KEPT.toNanos()) {
            current = null;
            delete(copy);
        }
        copy = former;
        if (copy != null && copy.users == 0 && loop.now() - copy.usedAt >= KEPT.toNanos()) {
            former = null;
            delete(copy);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void make(Object madeUnder) {
        Path file = database.file().resolveSibling(database.file().getFileName() + SUFFIX + ++made);
        try {
            database.copy(file, CopyProgress.NONE);
            // Everything in the snapshot must be on this disk before another node has it.
            database.durable()
                    .thenRunAsync(() -> publish(file, madeUnder), executor)
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            notMade(file, failure);
                        }
                    });
        } catch (SQLException | RuntimeException e) {
            notMade(file, e);
        }
    }

    private void publish(Path file, Object madeUnder) {
        try {
            Copy copy = new Copy(file, SnapshotChecksum.of(file), Files.size(file), madeUnder, loop.now());
            log.info("Snapshot for peers created: {} bytes", copy.bytes);
            publish(copy);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void notMade(Path file, Throwable failure) {
        log.warn("Failed to create a snapshot for peers: {}", failure.toString());
        delete(file);
        synchronized (this) {
            making = false;
            failedAt = loop.now();
        }
    }

    private synchronized void publish(Copy copy) {
        making = false;
        Copy oldest = former;
        former = current;
        current = copy;
        if (oldest != null && oldest.users == 0) {
            delete(oldest);
        }
        loop.schedule(KEPT, this::expire);
    }

    private void delete(Copy copy) {
        deleteLater(copy.file, executor);
    }

    /** Deleting gigabytes takes seconds, for which neither the event loop nor a monitor that it needs may be held. */
    static void deleteLater(Path file, Executor executor) {
        try {
            executor.execute(() -> delete(file));
        } catch (RejectedExecutionException e) {
            delete(file);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            log.warn("Failed to delete the snapshot {}: {}", file, e.toString());
        }
    }

    @Override
    public synchronized void close() {
        if (current != null) {
            delete(current.file);
        }
        if (former != null) {
            delete(former.file);
        }
        current = null;
        former = null;
    }
}
