package dev.corrosion.store.sqlite;

import dev.corrosion.internal.FileMode;
import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;
import org.sqlite.SQLiteOpenMode;

/** Copies, checks and restores whole databases. */
public final class DatabaseBackup {

    /** Time between two attempts to lock the database, while another program holds the lock. */
    private static final int RESTORE_PAUSE_MILLIS = 10;

    private static final int RESTORE_ATTEMPTS = 500;
    private static final int RESTORE_PAGES = 10_000;

    /** Number of instructions of SQLite's virtual machine between two reports: a few milliseconds. */
    private static final int STEPS_BETWEEN_REPORTS = 2_000;

    private DatabaseBackup() {}

    /** Opens a connection and reads from it, so that all files are open. */
    public static Connection openForCopy(Path database) {
        SQLiteConfig config = new SQLiteConfig();
        config.setBusyTimeout(ConnectionFactory.BUSY_TIMEOUT_MILLIS);
        config.resetOpenMode(SQLiteOpenMode.CREATE);
        return ConnectionFactory.openAndRead(database, config);
    }

    /**
     * Writes a copy.
     *
     * @param expected estimated size of the copy in bytes
     */
    public static void copy(Connection connection, Path target, CopyProgress progress, long expected)
            throws SQLException {
        report(connection, target, progress, expected);
        try {
            vacuumInto(connection, target);
        } finally {
            ProgressHandler.clearHandler(connection);
        }
    }

    /** Writes a copy that only its owner can read. */
    public static void vacuumInto(Connection connection, Path target) throws SQLException {
        try (PreparedStatement vacuum = PlainSql.prepare(connection, "VACUUM INTO ?")) {
            FileMode.createPrivate(target);
            vacuum.setString(1, target.toString());
            vacuum.execute();
        } catch (IOException e) {
            throw new SQLException("cannot create the copy: " + e, e);
        }
    }

    private static void report(Connection connection, Path file, CopyProgress progress, long expected)
            throws SQLException {
        ProgressHandler.setHandler(connection, STEPS_BETWEEN_REPORTS, new ProgressHandler() {
            @Override
            protected int progress() {
                return progress.onProgress(file.toFile().length(), expected) ? 0 : 1;
            }
        });
    }

    /** Checks a file that nobody writes to, and returns the damage as reported by SQLite; empty if there is none. */
    public static List<String> verify(Path file, CopyProgress progress) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        try (Connection connection = NativeLibrary.connect(config, file.toString())) {
            report(connection, file, progress, file.toFile().length());
            return quickCheck(connection);
        }
    }

    public static List<String> quickCheck(Connection connection) throws SQLException {
        List<String> damage = PlainSql.texts(connection, "PRAGMA quick_check");
        return damage.equals(List.of("ok")) ? List.of() : List.copyOf(damage);
    }

    /** Opens a file that nobody else uses with the fastest settings. A crash leaves it unusable. */
    public static Connection openExclusive(Path file) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.MEMORY);
        config.setSynchronous(SQLiteConfig.SynchronousMode.OFF);
        config.setLockingMode(SQLiteConfig.LockingMode.EXCLUSIVE);
        config.enforceForeignKeys(false);
        config.enableRecursiveTriggers(true);
        Connection connection = NativeLibrary.connect(config, file.toString());
        try {
            if (Utf16Conversion.isNeeded(connection)) {
                throw new SQLException(
                        "its text encoding is UTF-16; update the peer that it comes from, which converts it");
            }
            ((SQLiteConnection) connection).setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, SizeLimits.MAX_ROW_BYTES);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** Converts a database opened by {@link #openExclusive} to the page size that {@link #restore} requires. */
    public static void matchPageSize(Connection alone, Connection live) throws SQLException {
        long wanted = PlainSql.number(live, "PRAGMA page_size");
        if (PlainSql.number(alone, "PRAGMA page_size") != wanted) {
            PlainSql.execute(alone, List.of("PRAGMA page_size = " + wanted, "VACUUM"));
        }
    }

    /**
     * Replaces the content of a database by that of a file, in one transaction: readers see all of it from their next
     * snapshot on, or nothing. Uses SQLite's backup API, which copies the pages into the WAL.
     *
     * @param live the writer connection, outside a transaction
     * @param file a closed database with the same page size
     */
    public static void restore(Connection live, Path file) throws SQLException {
        int code = ((SQLiteConnection) live)
                .getDatabase()
                .restore(
                        "main",
                        file.toString(),
                        (remaining, pages) -> {},
                        RESTORE_PAUSE_MILLIS,
                        RESTORE_ATTEMPTS,
                        RESTORE_PAGES);
        if (code != 0) {
            throw new SQLException("the content of the database could not be replaced", null, code);
        }
        ((DriverConnection) live).readSchema();
    }
}
