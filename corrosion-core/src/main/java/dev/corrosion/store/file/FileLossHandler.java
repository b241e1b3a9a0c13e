package dev.corrosion.store.file;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.file.MainFile.State;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Saves the data that the writer connection can still read when its files are lost, and explains what happened. Nothing
 * may be written afterwards. Writer thread only.
 */
final class FileLossHandler {

    /** Time to wait for the directory to be deleted as well, which a new file in it would prevent. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final NodeLog log = new NodeLog(FileLossHandler.class);

    private FileLossHandler() {}

    /** Handles a file that was deleted, moved or replaced: copies its content to a new file beside it. */
    static FileLostException saveCopy(Connection writer, Path file, State state) {
        String problem = "the database file " + file + " was "
                + (state == State.MISSING ? "deleted or moved" : "replaced by another file")
                + " while the node was using it, so nothing more can be written. ";
        Path directory = Objects.requireNonNull(file.getParent());
        if (state == State.MISSING && isBeingDeleted(directory)) {
            return new FileLostException(problem + "Its directory was deleted, too: restart the node, which copies all"
                    + " data from its peers");
        }
        try {
            Path copy = copy(writer, file);
            removeWal(file);
            return new FileLostException(problem + "Its content was saved in " + copy
                    + ". Restart the node to continue with the file that is in its place now; to continue with the"
                    + " saved content, stop the node, move the saved file to " + file + ", and start it");
        } catch (SQLException e) {
            return new FileLostException(problem + "Its content could not be saved (" + SqlErrors.explain(e)
                    + "); after a restart, the node copies the data of its peers");
        }
    }

    private static boolean isBeingDeleted(Path directory) {
        long started = System.nanoTime();
        while (Files.isDirectory(directory) && System.nanoTime() - started < MAX_WAIT_NANOS) {
            LockSupport.parkNanos(STEP_NANOS);
        }
        return !Files.isDirectory(directory);
    }

    private static Path copy(Connection writer, Path file) throws SQLException {
        int number = 1;
        while (Files.exists(savedFile(file, number))) {
            number++;
        }
        Path copy = savedFile(file, number);
        DatabaseBackup.vacuumInto(writer, copy);
        return copy;
    }

    private static Path savedFile(Path file, int number) {
        return file.resolveSibling(file.getFileName() + ".saved-" + number);
    }

    /** Deletes the WAL: SQLite would apply it to the file that has the name now, and damage it. */
    private static void removeWal(Path file) {
        for (String suffix : new String[] {"-wal", "-shm"}) {
            Path left = file.resolveSibling(file.getFileName() + suffix);
            try {
                Files.deleteIfExists(left);
            } catch (IOException e) {
                log.error(
                        "Failed to delete {}, which belongs to a lost database; delete it before you restart the"
                                + " node",
                        left,
                        e);
            }
        }
    }

    /**
     * Handles a file that was overwritten with another database: keeps it and empties the WAL, which does not belong to
     * it.
     */
    static FileLostException discardWal(Path file) {
        Path wal = file.resolveSibling(file.getFileName() + "-wal");
        String advice = "";
        try (FileChannel channel = FileChannel.open(wal, StandardOpenOption.WRITE)) {
            channel.truncate(0);
        } catch (IOException e) {
            advice = " Stop the node, and delete " + wal + " first: it could not be emptied (" + e + ").";
        }
        return new FileLostException("another database was copied over the file " + file
                + " while the node was using it, so nothing more can be written. Restart the node to continue with"
                + " the current content of the file; the node copies missing data from its peers." + advice
                + " Stop a node before you restore its database");
    }

    /** Handles a file that was emptied or has lost its header. Its WAL stays, since that may be all that is left. */
    static FileLostException keepWal(Path file) {
        String problem = "the database file " + file + " has lost its beginning while the node was using it";
        return new FileLostException(problem, new SQLException(problem, null, SqlErrors.NOT_A_DATABASE));
    }

    /** Handles a WAL that was deleted and cannot be restored: moves its content into the file. */
    static FileLostException checkpointWal(Connection writer, Path file) {
        String problem = "another program has deleted the WAL of the database " + file
                + " while the node was using it, so nothing more can be written. ";
        try {
            PlainSql.execute(writer, "PRAGMA wal_checkpoint(FULL)");
            return new FileLostException(problem + "All data is in the file: restart the node");
        } catch (SQLException e) {
            return new FileLostException(problem + "The last writes could not be saved: " + SqlErrors.explain(e));
        }
    }
}
