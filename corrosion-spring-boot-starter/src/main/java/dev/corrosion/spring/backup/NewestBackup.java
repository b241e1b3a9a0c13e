package dev.corrosion.spring.backup;

import dev.corrosion.Internal;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the backup to restore, without a node. */
@Internal
public final class NewestBackup {

    private NewestBackup() {}

    /** Returns the path of the newest scheduled backup; empty if there is none, or the directory cannot be read. */
    public static Optional<Path> in(Path directory) {
        try {
            return new BackupDirectory(directory).list().stream().findFirst().map(backup -> Path.of(backup.file()));
        } catch (UncheckedIOException e) {
            return Optional.empty();
        }
    }
}
