package dev.corrosion.store.file;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Quietly;
import dev.corrosion.internal.Ticks;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.file.MainFile.State;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Guard for systems on which locks belong to the process and open files can be deleted. An application that reads or
 * copies the files of its database drops SQLite's locks on them when it closes them. Another program, such as
 * {@code sqlite3}, then takes itself for the last user when it exits: it runs a checkpoint and deletes the WAL.
 *
 * <p>Therefore the locks are renewed twice a second and with each COMMIT. While one is held, no other program
 * can be deleting the WAL; if the WAL still exists then, it contains the commit, or another program will move the
 * commit from it. If the WAL was deleted before, its name is restored.
 */
final class PosixFileGuard implements FileGuard {

    /** Interval at which the locks are renewed while nobody writes. */
    static final long INTERVAL_MILLIS = 500;

    /**
     * Number of consecutive checks in which another process has the node's lock, after which that process is considered
     * another node.
     */
    private static final int MAX_FOREIGN_LOCKS = 4;

    /**
     * Offset of the 510 bytes that SQLite locks to read a database. Another program needs all of them to lock others
     * out.
     */
    private static final long SHARED_BYTES = 0x40000002L;

    /** Maximum time to wait for another program that is closing the database. */
    private static final long MAX_FOREIGN_CLOSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Duration of a commit after which the locks are renewed once more, since they may have been dropped meanwhile. */
    private static final long QUICK_COMMIT_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    private static final int MAX_ATTEMPTS = 20;

    private static final NodeLog log = new NodeLog(PosixFileGuard.class);

    private final Path file;
    private final DatabaseLock nodeLock;
    private final RenewableFileLock readers;
    private final WalIndexLock index;
    private final MainFile main;
    private final LinkedFile wal;
    private final LinkedFile walIndex;

    /** Held during a check, so that {@link #stop} waits for it. */
    private final Object checking = new Object();

    private final Disposable.Swap timer = Disposables.swap();

    /** Guarded by {@link #checking}. */
    private int foreignLocks;

    /** Number of times the name of the WAL was restored. A connection opened meanwhile may use another WAL. */
    private volatile int restores;

    /** Value of {@link #restores} that the writer thread has handled. */
    private volatile int handledRestores;

    /** {@link System#nanoTime} at which the writer thread renewed the locks before a commit. */
    private long renewedAt = System.nanoTime() - QUICK_COMMIT_NANOS;

    PosixFileGuard(Path file, DatabaseLock nodeLock) throws IOException {
        this.file = file;
        this.nodeLock = nodeLock;
        Path walFile = file.resolveSibling(file.getFileName() + "-wal");
        Path indexFile = file.resolveSibling(file.getFileName() + "-shm");
        this.wal = new LinkedFile(walFile, file.resolveSibling(file.getFileName() + ".wal-link"));
        this.walIndex = new LinkedFile(indexFile, file.resolveSibling(file.getFileName() + ".shm-link"));
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        this.readers = new RenewableFileLock(channel, SHARED_BYTES, true);
        this.main = new MainFile(file, channel);
        this.index = new WalIndexLock(indexFile);
        readers.take();
    }

    @Override
    public void start(Listener listener) {
        Runnable check = () -> {
            synchronized (checking) {
                if (!timer.isDisposed()) {
                    check(listener);
                }
            }
        };
        timer.update(Ticks.every(new Pool("corrosion-files", 1, 1), Duration.ofMillis(INTERVAL_MILLIS), check));
    }

    private void check(Listener listener) {
        try {
            index.renew();
            boolean inPlace = !readers.renew() || restore(); // restore nothing while another program deletes it
            if (!inPlace || handledRestores != restores || main.state() != State.IN_PLACE) {
                listener.checkRequested();
            }
            foreignLocks = nodeLock.renew() ? 0 : foreignLocks + 1;
            if (foreignLocks == MAX_FOREIGN_LOCKS) {
                listener.filesLost(new FileLostException("another node or process has opened the database " + file
                        + " while this node was using it: configure a separate file for each node, and restart both"));
            }
        } catch (IOException | RuntimeException e) {
            log.warn("Failed to check the files of the database {}: {}", file, e.toString());
        }
    }

    /** Restores the names of the WAL and its index if they were deleted; returns false if that is impossible. */
    private synchronized boolean restore() throws IOException {
        if (wal.isInPlace() && walIndex.isInPlace()) {
            return true;
        }
        if (main.state() == State.MISSING || main.state() == State.REPLACED) {
            return false; // the WAL must not be placed beside another database
        }
        if (!wal.restoreName() || !walIndex.restoreName()) {
            return false;
        }
        restores++;
        log.warn(
                "Another program deleted the WAL of the database {} while it was in use; it was restored and no"
                        + " data is lost. This happens if the application reads or copies the database files, which"
                        + " drops their locks; use Corrosion.backup() for copies",
                file);
        return true;
    }

    /**
     * Waits for other programs that are closing the database. They read, and may write, the WAL index without its
     * locks, so a commit at that moment could be lost.
     */
    @Override
    public void committing() {
        boolean interrupted = Thread.interrupted(); // it would close the channels
        try {
            awaitForeignClose();
            renewedAt = System.nanoTime();
        } catch (IOException e) {
            log.warn("Failed to renew the locks of the database {}: {}", file, e.toString());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void committed(Connection writer) {
        boolean interrupted = Thread.interrupted(); // it would close the channels
        try {
            if (System.nanoTime() - renewedAt > QUICK_COMMIT_NANOS) {
                awaitForeignClose();
            }
            main.require(writer);
            if (!wal.isInPlace() && !restore()) {
                throw FileLossHandler.checkpointWal(writer, file);
            }
            if (handledRestores != restores) {
                handledRestores = restores;
                dropCache(writer);
            }
        } catch (IOException e) {
            log.warn("Failed to check the files of the database {} after a commit: {}", file, e.toString());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void awaitForeignClose() throws IOException {
        if (readers.renew()) {
            return;
        }
        long startedAt = System.nanoTime();
        while (!readers.renew()) {
            if (System.nanoTime() - startedAt > MAX_FOREIGN_CLOSE_NANOS) {
                throw new FileLostException("another program has locked the database " + file + " for "
                        + TimeUnit.NANOSECONDS.toSeconds(MAX_FOREIGN_CLOSE_NANOS)
                        + " s while the node was using it: end that program, and restart the node");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Drops cached pages: other programs may have changed the file before the WAL was restored. */
    private static void dropCache(Connection writer) {
        try {
            PlainSql.execute(writer, "PRAGMA shrink_memory");
            ConnectionFactory.rewriteHeader(writer); // makes the other connections drop theirs at the next commit
        } catch (SQLException e) {
            log.warn("Failed to drop cached pages that another program may have changed: {}", SqlErrors.explain(e));
        }
    }

    @Override
    public long walBytes(Path file) {
        return wal.bytes();
    }

    @Override
    public void checkpointed() {
        try {
            main.checkpointed();
            restore();
        } catch (IOException e) {
            log.debug("Failed to check the database {}: {}", file, e.toString()); // the next check reports more
        }
    }

    @Override
    public Connection open(Supplier<Connection> opener) {
        for (int attempt = 1; ; attempt++) {
            int before = restores;
            Connection connection = opener.get();
            if (areFilesInPlace() && before == restores) {
                return connection;
            }
            Quietly.close(connection);
            if (attempt == MAX_ATTEMPTS) {
                throw new DatabaseClosedException(
                        "the file " + file + " or its WAL was deleted or replaced while the node was using it; see"
                                + " the problems in the node's status");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS) / 4);
        }
    }

    private boolean areFilesInPlace() {
        try {
            State state = main.state();
            return state != State.MISSING && state != State.REPLACED && wal.isInPlace() && walIndex.isInPlace();
        } catch (IOException e) {
            log.debug("Failed to check the files of {}: {}", file, e.toString());
            return false;
        }
    }

    @Override
    public void stop() {
        synchronized (checking) {
            timer.dispose(); // without an interrupt, which would close the channels
        }
    }

    @Override
    public void close() {
        stop();
        try (wal;
                walIndex;
                readers;
                index) {
            // closes all
        } catch (IOException e) {
            log.warn("Failed to close the files of the database {}: {}", file, e.toString());
        }
    }
}
