package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.store.sqlite.CopyProgress;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.store.sqlite.SizeLimits;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningCopiesTest {

    private static final int ROWS = 20_000;
    private static final int BLOB_BYTES = 4 << 20;

    private final Path directory;
    private final Database database;

    RunningCopiesTest(@TempDir Path directory) {
        this.directory = directory;
        this.database = Database.open(directory.resolve("live.db"), DatabaseOptions.DEFAULTS, connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE t AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
                        + " WHERE i < " + ROWS + ") SELECT i FROM n");
                statement.execute("CREATE TABLE large (id INTEGER PRIMARY KEY, data BLOB)");
            }
        });
    }

    @BeforeEach
    void write() {
        write(1);
    }

    @AfterEach
    void close() {
        database.close();
    }

    private void write(int id) {
        database.write(connection -> {
                    try (PreparedStatement insert = connection.prepareStatement("INSERT INTO large VALUES (?, ?)")) {
                        insert.setInt(1, id);
                        insert.setBytes(2, new byte[BLOB_BYTES]);
                        return insert.executeUpdate();
                    }
                })
                .join();
    }

    private long count(String sql) {
        return database.read(connection -> {
            try (Statement statement = connection.createStatement();
                    java.sql.ResultSet row = statement.executeQuery(sql)) {
                row.next();
                return row.getLong(1);
            }
        });
    }

    @Test
    void readsAreNotCancelledForTheWalOfCopy() throws SQLException {
        int writes = (int) (Checkpointer.STOP_BYTES / BLOB_BYTES) + 2;
        AtomicBoolean written = new AtomicBoolean();
        database.copy(directory.resolve("copy.db"), (bytes, expected) -> {
            if (!written.getAndSet(true)) {
                for (int i = 0; i < writes; i++) {
                    write(10 + i);
                }
                assertThat(database.load().walBytes()).isGreaterThan(Checkpointer.STOP_BYTES);
            }
            return true;
        });
        assertThat(written).isTrue();
        assertThat(count("SELECT count(*) FROM large")).isEqualTo(writes + 1L);

        write(2); // the WAL restarts
        write(3);
        assertThat(database.load().walBytes()).isLessThanOrEqualTo(2 * SizeLimits.WAL_STEP_BYTES);
        assertThat(database.writerFailure()).isEmpty();
        assertThat(DatabaseBackup.verify(directory.resolve("copy.db"), CopyProgress.NONE))
                .isEmpty();
    }

    @Test
    void cancelledCopyLeavesDatabaseUsable() {
        assertThatThrownBy(() -> database.copy(directory.resolve("copy.db"), (bytes, expected) -> false))
                .isInstanceOf(SQLException.class);
        write(2);
        assertThat(count("SELECT count(*) FROM large")).isEqualTo(2);
    }
}
