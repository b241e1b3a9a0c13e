package dev.corrosion.store.file;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.DataDirectory;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.OpeningException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Prevents a second node from opening the same file: two nodes with one identity would assign the same version to two
 * transactions. The operating system releases the locks when the process ends, so there is nothing to clean up after a
 * crash. The lock files remain.
 *
 * <p>There are two lock files, because POSIX drops all locks of a process on a file as soon as the process closes any
 * handle of it. The first one, the gate, excludes other nodes in this process: an attempt that fails there never
 * touches the second one, which excludes other processes.
 */
public final class DatabaseLock implements AutoCloseable {

    private final RenewableFileLock gate;
    private final RenewableFileLock lock;

    private DatabaseLock(RenewableFileLock gate, RenewableFileLock lock) {
        this.gate = gate;
        this.lock = lock;
    }

    /** Returns whether a node has the lock, by taking it for a moment. */
    public static boolean isTaken(Path database) {
        try {
            take(database).close();
            return false;
        } catch (CorrosionException e) {
            if (e.getCause() != null) {
                throw e;
            }
            return true;
        }
    }

    /** Like {@link #isTaken}, but creates no files. */
    public static boolean isInUse(Path database) {
        return Files.exists(database.resolveSibling(database.getFileName() + ".lock")) && isTaken(database);
    }

    /**
     * Returns the path of the file without symbolic links: SQLite places the WAL there, and a second node on the same
     * file is detected by it. Creates the directories.
     */
    public static Path realPath(Path database) {
        Path file = database.toAbsolutePath().normalize();
        try {
            Path directory = DataDirectory.createFor(file);
            if (Files.exists(file)) {
                return file.toRealPath();
            }
            if (Files.isSymbolicLink(file)) {
                throw new CorrosionException("the database " + file + " is a symbolic link to a missing file;"
                        + " create that file, empty, or remove the link");
            }
            return directory.toRealPath().resolve(file.getFileName());
        } catch (IOException e) {
            throw new CorrosionException(
                    "cannot find or create the directory of the database " + file + ": " + e
                            + ". Set corrosion.node.data-directory to a directory that this user may write",
                    e);
        }
    }

    /** Locks the database with this {@link #realPath}. */
    public static DatabaseLock take(Path database) {
        try {
            RenewableFileLock gate = open(database, ".gate");
            try {
                return new DatabaseLock(gate, open(database, ".lock"));
            } catch (IOException | RuntimeException e) {
                gate.close();
                throw e;
            }
        } catch (IOException e) {
            throw new CorrosionException("cannot lock the database " + database + ": " + e, e);
        }
    }

    private static RenewableFileLock open(Path database, String suffix) throws IOException {
        FileChannel channel = FileMode.openPrivate(
                database.resolveSibling(database.getFileName() + suffix),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        RenewableFileLock lock = new RenewableFileLock(channel, 0, false);
        try {
            if (lock.take()) {
                return lock;
            }
        } catch (OverlappingFileLockException heldByThisProcess) {
            // reported below, like a lock of another process
        } catch (IOException e) {
            lock.close();
            throw e;
        }
        lock.close();
        throw new OpeningException(
                Reason.DATABASE_IN_USE,
                "the database " + database + " is open in another node or process; configure a separate file for"
                        + " each node");
    }

    /**
     * Locks again what this process has unlocked by copying the files; returns false if another process has the lock.
     */
    boolean renew() throws IOException {
        return lock.renew();
    }

    @Override
    public void close() {
        try (gate;
                lock) {
            // closes both, the gate last
        } catch (IOException e) {
            throw new CorrosionException("cannot release the locks of the database: " + e, e);
        }
    }
}
