package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.BackupChecksum;
import dev.corrosion.internal.DataDirectory;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.FileMode;
import dev.corrosion.store.file.DatabaseLock;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Places a backup into the data directory of a stopped node that lacks this database. */
final class DatabaseRestore {

    private final Path backup;
    private final RestoreTarget target;
    private final Path directory;
    private final Path file;
    private final FileMode mode;

    /** Nearest directory that exists: that of the database, or one above it. */
    private final Path existing;

    /** Null if the file system has no POSIX permissions. */
    private final @Nullable DataOwner owner;

    /** Files of a named database that has never got the data of its holders. */
    private final List<Path> unfinished;

    /**
     * Checks that the restore is possible, and changes nothing.
     *
     * @param backup has passed {@link BackupCheck}
     * @param named owner of what is created; null for that of the directory
     * @throws CorrosionException if the directory has the database already
     */
    DatabaseRestore(Path backup, RestoreTarget target, @Nullable String named, FileMode mode) throws IOException {
        this.backup = backup;
        this.target = target;
        this.directory = target.directory();
        this.file = directory.resolve(DatabaseNames.FILE);
        this.mode = mode;
        if (!mode.permissions().contains(PosixFilePermission.OWNER_WRITE)) {
            throw BackupCheck.refusal("--mode must allow the owner to write, as 0640 does");
        }
        Path wal = Path.of(backup.toRealPath() + "-wal");
        if (wal.toFile().length() > 0) {
            throw BackupCheck.refusal("a part of the data is in " + wal
                    + ". Stop the node that uses the file. If none does, restore a copy that has the data of both: "
                    + BackupCheck.copyCommand(backup));
        }
        Path nearest = directory.toAbsolutePath();
        while (!Files.isDirectory(nearest) && nearest.getParent() != null) {
            nearest = Objects.requireNonNull(nearest.getParent());
        }
        this.existing = nearest;
        this.owner = FileMode.isSupported(existing) ? DataOwner.of(existing, named) : null;
        if (owner == null && named != null) {
            throw BackupCheck.refusal("--owner needs a file system with POSIX permissions");
        }
        this.unfinished = presentFiles();
        if (!unfinished.isEmpty() && DatabaseLock.isInUse(file)) {
            throw BackupCheck.refusal("a running node has opened " + file + ". Stop it first");
        } else if (!unfinished.isEmpty() && (target.isGlobal() || !Files.exists(marker()))) {
            throw BackupCheck.refusal("there is already " + unfinished.get(0) + ". Move the files " + DatabaseNames.FILE
                    + "* of that directory elsewhere first, and leave the others");
        }
    }

    /** Returns the files of the database, the main one first. */
    private List<Path> presentFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> present = Files.newDirectoryStream(directory, DatabaseNames.FILE + "*")) {
                present.forEach(files::add);
            }
        }
        return files.stream().sorted().toList();
    }

    private Path marker() {
        return directory.resolve(DatabaseNames.INCOMPLETE);
    }

    /** Returns the file that the node will open. */
    Path file() {
        return file;
    }

    void run(PrintWriter notes) throws IOException {
        createDirectories();
        Path partial = directory.resolve("restoring-" + DatabaseNames.FILE);
        Files.deleteIfExists(partial); // of a killed attempt
        try {
            copy(backup, partial);
            mode.grant(partial);
            give(partial);
            if (!unfinished.isEmpty()) {
                // They may have rows of a holder that is lost, so they are not deleted.
                Path aside = Files.createTempDirectory(directory, "before-restore-");
                give(aside);
                for (Path old : unfinished) {
                    Files.move(old, aside.resolve(old.getFileName()));
                }
                Directories.flush(aside);
                notes.println("The files of a start that did not get the data were moved to " + aside);
            }
            if (!target.isGlobal()) {
                Files.deleteIfExists(marker()); // the node would wait for other holders
            }
            Directories.move(partial, file);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Those within the data directory are private, as if the node had created them, unless the mode lets others read the file. */
    private void createDirectories() throws IOException {
        Path data = target.data().toAbsolutePath();
        if (owner != null && owner.isNamed() && existing.startsWith(data) && isEmpty(existing)) {
            owner.give(existing.toRealPath());
        }
        Path next = existing;
        Path whole = directory.toAbsolutePath();
        for (int i = existing.getNameCount(); i < whole.getNameCount(); i++) {
            next = next.resolve(whole.getName(i));
            if (!Files.isDirectory(next)) { // "." and ".." are by now
                if (i >= data.getNameCount() && mode.equals(FileMode.PRIVATE)) {
                    FileMode.createPrivateDirectory(next);
                } else {
                    Files.createDirectory(next);
                }
                give(next);
                Directories.flushAbove(next);
            }
        }
    }

    private void give(Path path) throws IOException {
        if (owner != null) {
            owner.give(path);
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(
                directory, file -> !file.endsWith("lost+found") && !file.endsWith(DataDirectory.GIT_IGNORE))) {
            return !files.iterator().hasNext();
        }
    }

    private static void copy(Path backup, Path copy) throws IOException {
        try (FileChannel out = FileMode.openPrivate(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            Files.copy(backup, Channels.newOutputStream(out));
            if (BackupChecksum.isPresent(backup) && !BackupChecksum.matches(copy)) {
                throw BackupCheck.refusal("the copy differs from the backup that was checked; check the disks");
            }
            BackupChecksum.remove(copy);
            out.force(true);
        }
    }
}
