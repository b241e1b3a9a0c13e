package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.BackupChecksum;
import dev.corrosion.internal.FileMode;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Places a backup into the empty data directory of a stopped node. */
final class DatabaseRestore {

    /** Name of the database in the data directory. */
    private static final String NAME = "corrosion.db";

    private DatabaseRestore() {}

    /**
     * Returns the file that the node will open.
     *
     * @param backup has passed {@link BackupCheck}
     * @param named owner of what is created; null for that of the directory
     * @throws CorrosionException if the directory has a database already
     */
    static Path restore(Path backup, Path directory, @Nullable String named, FileMode mode) throws IOException {
        if (!mode.permissions().contains(PosixFilePermission.OWNER_WRITE)) {
            throw BackupCheck.refusal("--mode must allow the owner to write, as 0640 does");
        }
        Path wal = Path.of(backup.toRealPath() + "-wal");
        if (wal.toFile().length() > 0) {
            throw BackupCheck.refusal("a part of the data is in " + wal
                    + ". Stop the node that uses the file, or restore from a writable copy of both files");
        }
        DataOwner owner = create(directory.toAbsolutePath(), named);
        try (DirectoryStream<Path> present = Files.newDirectoryStream(directory, NAME + "*")) {
            for (Path file : present) {
                throw BackupCheck.refusal("there is already " + file
                        + ". Stop the node and move the files of the data directory elsewhere first");
            }
        }
        Path target = directory.resolve(NAME);
        Path partial = directory.resolve("restoring-" + NAME);
        Files.deleteIfExists(partial); // of a killed attempt
        try {
            copy(backup, partial);
            mode.grant(partial);
            if (owner != null) {
                owner.give(partial);
            }
            Files.move(partial, target);
        } finally {
            Files.deleteIfExists(partial);
        }
        return target;
    }

    /** Creates the missing directories. Returns their owner, or null if the file system has no POSIX permissions. */
    private static @Nullable DataOwner create(Path directory, @Nullable String named) throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        Path existing = directory;
        while (!Files.isDirectory(existing) && existing.getParent() != null) {
            missing.push(existing);
            existing = Objects.requireNonNull(existing.getParent());
        }
        DataOwner owner = FileMode.isSupported(existing) ? DataOwner.of(existing, named) : null;
        if (owner == null && named != null) {
            throw BackupCheck.refusal("--owner needs a file system with POSIX permissions");
        }
        for (Path next : missing) {
            if (!Files.isDirectory(next)) { // "." and ".." are by now
                Files.createDirectory(next);
                if (owner != null) {
                    owner.give(next);
                }
            }
        }
        if (owner != null && owner.isNamed() && missing.isEmpty() && isEmpty(directory)) {
            owner.give(directory.toRealPath());
        }
        return owner;
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, file -> !file.endsWith("lost+found"))) {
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
