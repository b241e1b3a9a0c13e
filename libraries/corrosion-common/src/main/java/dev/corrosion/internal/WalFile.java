package dev.corrosion.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The WAL of a database that no node has checked yet. */
public final class WalFile {

    private WalFile() {}

    /**
     * Returns whether the database must be opened read-only. Any other connection moves the WAL into the file when it is closed, even
     * a WAL of another time, which destroys the file. Without a WAL, a read-only connection would leave an empty one behind.
     */
    public static boolean requiresReadOnly(Path database) {
        try {
            return Files.size(Path.of(database.toRealPath() + "-wal")) > 0;
        } catch (IOException e) {
            return false; // there is none, or opening the database reports the error
        }
    }
}
