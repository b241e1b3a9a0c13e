package dev.corrosion.spring.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.LockFile;
import dev.corrosion.internal.NodeLog;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Directory with backups, whose names contain their time. Several nodes may share it. */
final class BackupDirectory {

    private static final NodeLog log = new NodeLog(BackupDirectory.class);

    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("'corrosion-'uuuu-MM-dd'T'HH-mm-ss'Z.db'", Locale.ROOT);
    private static final String LOCK = ".corrosion-backup";

    /** Part of the name of an incomplete backup. */
    private static final String PARTIAL = ".db.partial-";

    private final Path directory;

    BackupDirectory(Path directory) {
        this.directory = directory.toAbsolutePath().normalize();
    }

    /** @throws CorrosionException if it does not exist and cannot be created */
    void create() {
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory);
            }
        } catch (IOException e) {
            throw new CorrosionException(
                    "cannot create the directory for backups " + directory + " (corrosion.backup.directory): " + e, e);
        }
    }

    Path path() {
        return directory;
    }

    /** Returns the file for a backup at this time. */
    Path file(Instant at) {
        return directory.resolve(
                NAME.format(LocalDateTime.ofInstant(at.truncatedTo(ChronoUnit.SECONDS), ZoneOffset.UTC)));
    }

    /** Returns the backups, the newest first. */
    List<BackupReport.StoredBackup> list() {
        List<BackupReport.StoredBackup> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "corrosion-*.db")) {
            for (Path file : files) {
                Instant at = time(file);
                if (at != null) {
                    found.add(new BackupReport.StoredBackup(file.toString(), at, Files.size(file)));
                }
            }
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the backups in " + directory, e);
        }
        found.sort(Comparator.comparing(BackupReport.StoredBackup::at).reversed());
        return found;
    }

    private static @Nullable Instant time(Path file) {
        try {
            return LocalDateTime.parse(String.valueOf(file.getFileName()), NAME).toInstant(ZoneOffset.UTC);
        } catch (DateTimeParseException e) {
            return null; // a file of the user
        }
    }

    /**
     * Excludes other nodes that use the directory. Empty if one of them is making a backup. File systems without locks exclude
     * nobody.
     */
    Optional<Closeable> lock() {
        try {
            return Optional.ofNullable(LockFile.tryTake(directory, LOCK));
        } catch (IOException e) {
            log.debug("Cannot lock {}: {}", directory, e.toString());
            return Optional.of(() -> {});
        }
    }

    /** Returns the backups before this time, the newest first. */
    List<Path> before(Instant latest) {
        return list().stream()
                .filter(backup -> latest.isAfter(backup.at()))
                .map(backup -> Path.of(backup.file()))
                .toList();
    }

    /** Deletes these backups, and what killed nodes have left. The caller has the lock. */
    void clean(List<Path> superseded) throws IOException {
        for (Path old : superseded) {
            Files.deleteIfExists(old);
            log.info("Deleted the old backup {}", old);
        }
        try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, "corrosion-*" + PARTIAL + "*")) {
            for (Path partial : left) {
                if (!Files.isDirectory(partial)) {
                    continue; // a download of the command line, which does not take the lock
                }
                try (DirectoryStream<Path> content = Files.newDirectoryStream(partial)) {
                    for (Path file : content) {
                        Files.deleteIfExists(file);
                    }
                }
                Files.deleteIfExists(partial);
            }
        }
    }
}
