package dev.corrosion.store.sqlite;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the directory of SQLite's temporary files, which hold rollback data of statements and large sorts. SQLite
 * tries fixed directories, none of which is writable in a container with a read-only root. The files are then placed
 * beside the database. The setting applies to the whole process, so it is changed only if SQLite would find no
 * directory.
 */
final class TemporaryFiles {

    private static final NodeLog log = new NodeLog(TemporaryFiles.class);

    private TemporaryFiles() {}

    /**
     * Ensures that there is a directory for temporary files.
     *
     * @param directory that of the database being opened
     */
    static void prepare(Connection connection, Path directory) throws SQLException {
        if (File.separatorChar == '\\') {
            return; // Windows has a directory for each user
        }
        prepare(connection, directory, defaults());
    }

    /**
     * Ensures that there is a directory for temporary files.
     *
     * @param defaults directories that SQLite tries
     */
    static synchronized void prepare(Connection connection, Path directory, List<String> defaults) throws SQLException {
        String set = current(connection);
        if (set != null && isUsable(set)) {
            return;
        }
        boolean found = defaults.stream().anyMatch(TemporaryFiles::isUsable);
        if (!found) {
            log.info("No default directory for temporary files is writable; SQLite uses {}", directory);
            set(connection, directory.toString());
        } else if (set != null) {
            set(connection, ""); // the configured directory was deleted
        }
    }

    static @Nullable String current(Connection connection) throws SQLException {
        List<String> set = PlainSql.texts(connection, "PRAGMA temp_store_directory");
        return set.isEmpty() || set.get(0).isEmpty() ? null : set.get(0);
    }

    static void set(Connection connection, String directory) throws SQLException {
        PlainSql.execute(connection, "PRAGMA temp_store_directory = " + SqlNames.literal(directory));
    }

    /** Returns the directories that SQLite tries, in this order. */
    private static List<String> defaults() {
        return Stream.of(System.getenv("SQLITE_TMPDIR"), System.getenv("TMPDIR"), "/var/tmp", "/usr/tmp", "/tmp", ".")
                .filter(Objects::nonNull)
                .toList();
    }

    private static boolean isUsable(String directory) {
        Path path = Path.of(directory);
        return Files.isDirectory(path) && Files.isWritable(path) && Files.isExecutable(path);
    }
}
