package dev.corrosion.store.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.function.Supplier;

/**
 * Keeps the files of an open database those that SQLite has opened, whatever this process and others do with them, and
 * detects when they are not.
 */
public interface FileGuard extends AutoCloseable {

    /** Stands in until the files are open. */
    FileGuard NONE = new FileGuard() {};

    /** Starts periodic checks. */
    default void start(Listener alarm) {}

    /** Called before each COMMIT, on the writer thread. Returns when no other program is closing the database. */
    default void committing() {}

    /**
     * Called after each COMMIT and before the result is reported, on the writer thread.
     *
     * @throws FileLostException if the commit is not in the file with the name of the database; the writer must end
     */
    default void committed(Connection writer) {}

    /** Called after each checkpoint, on the writer thread. */
    default void checkpointed() {}

    /** Returns the size of the WAL at the last {@link #committed} or {@link #checkpointed}, on the writer thread. */
    default long walBytes(Path wal) throws IOException {
        return Files.size(wal);
    }

    /**
     * Opens another connection to the same files.
     *
     * @param opener opens a connection and reads from it
     */
    default Connection open(Supplier<Connection> opener) {
        return opener.get();
    }

    /** Stops the periodic checks, so that SQLite can delete the WAL when the last connection closes. */
    default void stop() {}

    /** Called after SQLite has closed the files. */
    @Override
    default void close() {}

    /** Receives the findings of the periodic checks, on a thread of the guard. */
    interface Listener {
        /** The files need a check by {@link #committed}, even if nothing is being written. */
        void checkRequested();

        /** The files are lost; nothing may be written. */
        void filesLost(FileLostException reason);
    }

    /** Returns the guard for files that were just opened, which also renews the lock. */
    static FileGuard of(Path file, DatabaseLock lock) throws IOException {
        return LinkedFile.key(file) == null ? new WindowsFileGuard(file) : new PosixFileGuard(file, lock);
    }
}
