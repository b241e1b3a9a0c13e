package dev.corrosion.node.damage;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.store.file.FileCheck;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** An open copy of a damaged database and its WAL. SQLite would change or delete the originals. */
final class WorkingCopy implements AutoCloseable {

    private static final NodeLog log = new NodeLog(WorkingCopy.class);

    private final Path file;
    private final Connection connection;

    private WorkingCopy(Path file, Connection connection) {
        this.file = file;
        this.connection = connection;
    }

    static WorkingCopy of(DamagedFiles files) throws IOException, SQLException {
        Path file = files.directory().resolve("working-copy");
        delete(file);
        try {
            for (String suffix : List.of("", "-wal")) {
                if (Files.exists(DamagedFiles.with(files.file(), suffix))) {
                    Files.copy(DamagedFiles.with(files.file(), suffix), DamagedFiles.with(file, suffix));
                }
            }
            if (file.toFile().length() == 0) {
                Files.write(file, new byte[512]); // SQLite reads the WAL only if the file is not empty
            }
            return new WorkingCopy(file, open(file));
        } catch (IOException | SQLException e) {
            delete(file); // the disk may be full
            throw e;
        }
    }

    /** Returns an empty database if not even the header is readable. */
    private static Connection open(Path file) throws SQLException {
        Connection connection = null;
        try {
            connection = FileCheck.openUnchanged(file);
            FileCheck.tolerateDamage(connection);
            return connection;
        } catch (SQLException e) {
            if (connection != null) {
                connection.close();
            }
            if (SqlErrors.isCausedByContent(e)) {
                return ConnectionFactory.openInMemory();
            }
            throw e;
        }
    }

    private static void delete(Path file) throws IOException {
        for (String suffix : List.of("-wal", "-shm", "")) {
            Files.deleteIfExists(DamagedFiles.with(file, suffix));
        }
    }

    /** Fails while the disk fails reads, for which no row may be given up. */
    void requireReadable() {
        try {
            FileCheck.requireReadable(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Connection connection() {
        return connection;
    }

    @Override
    public void close() {
        try {
            connection.close();
            delete(file);
        } catch (SQLException | IOException e) {
            log.debug("Failed to delete {}, which goes with its directory: {}", file, e.toString());
        }
    }
}
