package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.store.sqlite.NativeLibrary;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds a directory into which SQLite's driver can unpack its native library: /tmp may be read-only, or mounted with noexec. */
final class SqliteLibrary {

    private static final String PROPERTY = "org.sqlite.tmpdir";

    private SqliteLibrary() {}

    /**
     * To be called before the first connection.
     *
     * @param database file whose directory is the last choice
     * @throws CorrosionException if there is no such directory
     */
    static void prepare(Path database) {
        if (System.getProperty(PROPERTY) != null || System.getProperty("org.sqlite.lib.path") != null) {
            return;
        }
        List<String> directories = Stream.of(
                        System.getProperty("java.io.tmpdir"),
                        System.getenv("SQLITE_TMPDIR"),
                        System.getenv("TMPDIR"),
                        System.getenv("XDG_CACHE_HOME"),
                        "/var/tmp",
                        "/dev/shm",
                        System.getProperty("user.home"),
                        System.getProperty("user.dir"),
                        String.valueOf(database.toAbsolutePath().getParent()))
                .filter(Objects::nonNull)
                .filter(directory -> !directory.isEmpty())
                .toList();
        System.setProperty(
                PROPERTY,
                directories.stream()
                        .filter(directory -> NativeLibrary.faultOf(directory).isEmpty())
                        .findFirst()
                        .orElseThrow(() -> new CorrosionException(
                                "SQLite cannot be loaded: its library cannot be unpacked into any of " + directories
                                        + "; set TMPDIR to a writable directory that is not mounted with noexec")));
    }
}
