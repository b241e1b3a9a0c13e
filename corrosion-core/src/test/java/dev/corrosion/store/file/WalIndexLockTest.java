package dev.corrosion.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs(Capability.PROC)
class WalIndexLockTest {

    private static final Path LOCKS = Path.of("/proc/locks");
    private static final Path IO = Path.of("/proc/thread-self/io");

    @Test
    void locksAgainEachTimeTheProcessHasDroppedTheLock(@TempDir Path directory) throws Exception {
        assumeTrue(Files.isReadable(LOCKS));
        Path index = directory.resolve("app.db-shm");
        Connection sqlite = open(directory);
        try (sqlite;
                WalIndexLock lock = new WalIndexLock(index)) {
            String held = ":" + Files.getAttribute(index, "unix:ino") + " 128 128";
            for (int round = 0; round < 3; round++) {
                FileChannel.open(index).close();

                lock.renew();

                // Linux may skip a line while other processes change their locks.
                Awaitility.await().until(() -> Files.readString(LOCKS).contains(held));
            }
        }
    }

    @Test
    void doesNotReadTheLocksOfOtherFiles(@TempDir Path directory) throws Exception {
        assumeTrue(Files.isReadable(IO));
        int others = 2000;
        Connection sqlite = open(directory);
        try (sqlite;
                WalIndexLock lock = new WalIndexLock(directory.resolve("app.db-shm"));
                FileChannel other = FileChannel.open(
                        directory.resolve("other"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (int i = 0; i < others; i++) {
                other.lock(2L * i, 1, false);
            }
            bytesRead(); // loads classes, which counts as reading
            long before = bytesRead();

            lock.renew();

            assertThat(bytesRead() - before).isLessThan(10L * others);
        }
    }

    private static long bytesRead() throws IOException {
        return Long.parseLong(Files.readAllLines(IO).get(0).substring("rchar: ".length()));
    }

    private static Connection open(Path directory) throws SQLException {
        Connection connection = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("app.db"));
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA journal_mode = WAL");
            statement.execute("CREATE TABLE t (a)");
        }
        return connection;
    }
}
