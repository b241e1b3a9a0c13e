package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.internal.BackupChecksum;
import dev.corrosion.store.TestDatabase;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupChecksumTest {

    private final Path backup;

    BackupChecksumTest(@TempDir Path directory) throws SQLException, IOException {
        backup = directory.resolve("backup.db");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("a.db"));
                Statement statement = connection.createStatement()) {
            statement.executeUpdate(
                    "PRAGMA page_size = 512; PRAGMA journal_mode = WAL; CREATE TABLE t AS SELECT 'value' AS a");
            DatabaseBackup.vacuumInto(connection, backup);
        }
        BackupChecksum.add(backup);
    }

    private boolean isFoundDamaged() throws IOException {
        return BackupChecksum.isPresent(backup) && !BackupChecksum.matches(backup);
    }

    @Test
    void findsChangeOfEachByteAndEachCut() throws IOException {
        Random random = new Random(1);
        try (RandomAccessFile file = new RandomAccessFile(backup.toFile(), "rw")) {
            for (int at = 0; at < file.length(); at++) {
                file.seek(at);
                int original = file.read();
                for (int value : new int[] {0, 2, random.nextInt(256), original}) {
                    file.seek(at);
                    file.write(value);
                    assertThat(isFoundDamaged()).as("%d at %d", value, at).isEqualTo(value != original);
                }
            }
            for (long length = file.length() - 1; length > 72; length--) { // less is no database
                file.setLength(length);
                assertThat(isFoundDamaged()).as("cut at %d", length).isTrue();
            }
        }
    }

    @Test
    void leavesOrdinaryDatabaseWhoseCopiesHaveNoChecksum() throws SQLException, IOException {
        Path copy = backup.resolveSibling("copy.db");

        assertThat(DatabaseBackup.verify(backup, CopyProgress.NONE)).isEmpty();
        TestDatabase.copyFile(backup, copy);

        assertThat(BackupChecksum.matches(backup)).isTrue();
        assertThat(BackupChecksum.isPresent(copy)).isFalse();
    }
}
