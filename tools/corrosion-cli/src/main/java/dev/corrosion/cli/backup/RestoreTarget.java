package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.DatabaseNames;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Database that a whole backup becomes.
 *
 * @param data data directory of the node
 */
record RestoreTarget(Path data, String database) {

    /**
     * Interprets the options.
     *
     * @param directory the data directory, or that of a named database in it
     * @param selected the value of {@code --database}
     * @throws CorrosionException if they contradict each other
     */
    static RestoreTarget of(Path directory, @Nullable String selected) {
        Path plain = directory.toAbsolutePath().normalize();
        if (selected != null && !selected.equals(DatabaseNames.GLOBAL) && plain.endsWith(DatabaseNames.FOLDER)) {
            throw BackupCheck.refusal(directory + " is the folder of the named databases. Name the data directory above"
                    + " it. If it is itself the data directory, name " + DatabaseNames.directory(plain, selected));
        }
        String named = DatabaseNames.ofDirectory(plain);
        if (named == null) {
            return new RestoreTarget(directory, Objects.requireNonNullElse(selected, DatabaseNames.GLOBAL));
        }
        Path data =
                Objects.requireNonNull(Objects.requireNonNull(plain.getParent()).getParent());
        if (selected == null || selected.equals(named)) {
            return new RestoreTarget(data, named);
        }
        if (Files.exists(data.resolve(DatabaseNames.FILE))) {
            throw BackupCheck.refusal(directory + " is the directory of the database " + named + ". For the database "
                    + selected + ", name the data directory " + data);
        }
        return new RestoreTarget(directory, selected); // a data directory whose path only looks like the other kind
    }

    boolean isGlobal() {
        return database.equals(DatabaseNames.GLOBAL);
    }

    Path directory() {
        return isGlobal() ? data : DatabaseNames.directory(data, database);
    }
}
