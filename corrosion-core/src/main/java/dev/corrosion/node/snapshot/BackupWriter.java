package dev.corrosion.node.snapshot;

import dev.corrosion.Backup;
import dev.corrosion.CorrosionException;
import dev.corrosion.internal.BackupChecksum;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.node.runtime.Futures;
import dev.corrosion.store.Database;
import dev.corrosion.store.sqlite.CopyProgress;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Writes backups of the database while the node runs. A backup gets its final name when it is complete and verified.
 */
public final class BackupWriter {

    private static final NodeLog log = new NodeLog(BackupWriter.class);

    private static final long MEGABYTE = 1_000_000;

    private BackupWriter() {}

    /**
     * Writes a backup. Blocks until it is complete; reads and writes continue.
     *
     * @throws CorrosionException if the target exists or the backup fails; then nothing is left of it
     */
    public static Backup write(Database database, Path target, CopyProgress progress) {
        long begun = System.nanoTime();
        Path file = target.toAbsolutePath().normalize();
        Path directory = file.getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw new CorrosionException(
                    "no backup was written: the directory " + directory + " does not exist; create it first");
        }
        if (Files.exists(file)) {
            throw exists(file);
        }
        try {
            requireRoom(database, directory);
            Path partial = Files.createTempDirectory(directory, file.getFileName() + ".partial-");
            Path copy = partial.resolve("copy");
            try {
                List<String> damage;
                try (PacedProgress paced = new PacedProgress(copy, progress)) {
                    database.copy(copy, paced);
                    if (database.writerFailure().isEmpty()) {
                        Futures.join(database.durable()); // no other node may know a version that this backup lacks
                    }
                    damage = DatabaseBackup.verify(copy, paced);
                }
                if (!damage.isEmpty()) {
                    throw new CorrosionException(
                            "no backup was written: the copy is damaged, and the database may be, too: " + damage);
                }
                BackupChecksum.add(copy);
                Directories.flushFile(copy);
                publish(copy, file);
                Directories.flush(directory);
            } finally {
                Files.deleteIfExists(copy);
                Files.deleteIfExists(partial.resolve("copy-journal"));
                Files.delete(partial);
            }
            Backup backup = new Backup(file, Files.size(file), Duration.ofNanos(System.nanoTime() - begun));
            log.info("Backup written to {}: {} bytes", file, backup.bytes());
            return backup;
        } catch (FileAlreadyExistsException e) {
            throw exists(file);
        } catch (IOException e) {
            throw new CorrosionException("no backup was written to " + file + ": " + e, e);
        } catch (SQLException e) {
            throw new CorrosionException("no backup was written to " + file + ": " + SqlErrors.explain(e), e);
        }
    }

    private static void requireRoom(Database database, Path directory) throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < database.bytes()) {
            throw new CorrosionException("no backup was written: it needs up to " + megabytes(database.bytes())
                    + " MB, and only " + megabytes(free) + " MB are free in " + directory);
        }
    }

    private static long megabytes(long bytes) {
        return (bytes + MEGABYTE - 1) / MEGABYTE;
    }

    private static CorrosionException exists(Path file) {
        return new CorrosionException("no backup was written: " + file
                + " exists, and a backup never overwrites a file;" + " choose a name that does not exist");
    }

    /** Gives the copy its final name, unless the name has been taken meanwhile. */
    private static void publish(Path copy, Path file) throws IOException {
        try {
            Files.createLink(file, copy);
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (IOException | UnsupportedOperationException e) {
            log.debug("Hard links are not supported next to {}: {}", file, Objects.toString(e));
            Files.move(copy, file); // fails if the file exists
        }
    }
}
