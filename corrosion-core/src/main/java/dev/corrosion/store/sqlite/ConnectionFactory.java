package dev.corrosion.store.sqlite;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.Quietly;
import dev.corrosion.memory.Heap;
import dev.corrosion.sql.PlainSql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;
import org.sqlite.SQLiteOpenMode;

/** Opens SQLite connections with the settings that the node relies on. */
public final class ConnectionFactory {

    /** Time in milliseconds for which SQLite waits for a lock that another program holds on the file. */
    public static final int BUSY_TIMEOUT_MILLIS = 5_000;

    /** Page cache of the writer in KiB. */
    private static final int WRITER_CACHE_KIB = 16 * 1024;

    /** The same during a transaction that writes many rows. */
    private static final int LARGE_CACHE_KIB = 52 * 1024;

    public static final int READER_CACHE_KIB = 4 * 1024;

    /** Marks the file as a Corrosion database ("Crsn") in SQLite's header. */
    static final int APPLICATION_ID = 0x4372736e;

    private ConnectionFactory() {}

    public static Connection openWriter(Path file) {
        SQLiteConfig config = common(WRITER_CACHE_KIB);
        config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        config.setJournalSizeLimit((int) SizeLimits.WAL_STEP_BYTES);
        config.setSynchronous(SQLiteConfig.SynchronousMode.NORMAL); // commits are flushed by WalFlusher
        // INSERT OR REPLACE must fire the delete triggers of the rows that it replaces.
        config.enableRecursiveTriggers(true);
        Connection connection = open(file, config);
        try {
            if (Utf16Conversion.isNeeded(connection)) {
                connection.close();
                Utf16Conversion.run(file);
                connection = open(file, config);
            }
            ((SQLiteConnection) connection).setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, SizeLimits.MAX_ROW_BYTES);
            requireWal(connection);
            extend(connection);
            requireApplicationId(connection);
            TemporaryFiles.prepare(connection, Objects.requireNonNull(file.getParent()));
            PlainSql.execute(connection, "PRAGMA wal_autocheckpoint = 0"); // done by Checkpointer
            return connection;
        } catch (SQLException e) {
            throw closeAfter(file, e, connection);
        }
    }

    /** Enlarges the cache of the writer until {@link #shrinkCache}. A statement may be running. */
    public static void enlargeCache(Connection writer) throws SQLException {
        PlainSql.execute(writer, "PRAGMA cache_size = -" + LARGE_CACHE_KIB);
    }

    /** Frees all pages, since any that stayed would keep the allocator from returning the others to the system. */
    public static void shrinkCache(Connection writer) throws SQLException {
        PlainSql.execute(writer, List.of("PRAGMA shrink_memory", "PRAGMA cache_size = -" + WRITER_CACHE_KIB));
    }

    /** Writes the header of the file without a change of content, which makes other connections notice a commit. */
    public static void rewriteHeader(Connection writer) throws SQLException {
        PlainSql.execute(writer, "PRAGMA application_id = " + APPLICATION_ID);
    }

    private static void extend(Connection connection) throws SQLException {
        for (ConnectionExtension extension : ConnectionExtension.ALL) {
            extension.install(connection);
        }
    }

    public static Connection openReader(Path file, int cacheKib) {
        SQLiteConfig config = common(cacheKib);
        config.resetOpenMode(SQLiteOpenMode.CREATE); // do not replace a missing file by an empty one
        Connection connection = openAndRead(file, config);
        try {
            // Sorting needs a stored value twice in one record.
            ((SQLiteConnection) connection)
                    .setLimit(
                            SQLiteLimits.SQLITE_LIMIT_LENGTH,
                            Math.max(2 * SizeLimits.MAX_ROW_BYTES, Heap.maxValueBytes()));
            extend(connection);
            PlainSql.execute(connection, "PRAGMA query_only = ON");
            return connection;
        } catch (SQLException e) {
            throw closeAfter(file, e, connection);
        }
    }

    /** Opens a connection and reads from it, which also opens the WAL: its name may belong to another file later. */
    static Connection openAndRead(Path file, SQLiteConfig config) {
        Connection connection = open(file, config);
        try {
            PlainSql.execute(connection, "SELECT 1 FROM sqlite_schema LIMIT 1");
            return connection;
        } catch (SQLException e) {
            throw closeAfter(file, e, connection);
        }
    }

    /** Opens an empty database that never uses the disk. */
    public static Connection openInMemory() {
        SQLiteConfig config = common(READER_CACHE_KIB);
        config.setTempStore(SQLiteConfig.TempStore.MEMORY);
        try {
            return NativeLibrary.connect(config, ":memory:"); // which is no valid Path on Windows
        } catch (SQLException e) {
            throw new CorrosionException("cannot open a database in memory: " + SqlErrors.explain(e), e);
        }
    }

    /** Loads the classes and the native library that the first connection needs. */
    public static void preload() {
        Quietly.close(openInMemory());
    }

    private static SQLiteConfig common(int cacheKib) {
        SQLiteConfig config = new SQLiteConfig();
        config.setBusyTimeout(BUSY_TIMEOUT_MILLIS);
        config.setCacheSize(-cacheKib);
        config.setPragma(SQLiteConfig.Pragma.LIMIT_SQL_LENGTH, Integer.toString(SizeLimits.MAX_SQL_BYTES));
        // Rows arrive from other nodes in any order: a reference may arrive before its target.
        config.enforceForeignKeys(false);
        return config;
    }

    private static Connection open(Path file, SQLiteConfig config) {
        try {
            Connection connection = NativeLibrary.connect(config, file.toString());
            // On macOS, a plain fsync leaves the data in the cache of the drive. Other systems ignore this setting.
            PlainSql.execute(connection, "PRAGMA fullfsync = ON");
            return connection;
        } catch (SQLException e) {
            throw explain(file, e);
        }
    }

    /**
     * Requires WAL mode. Also reads the header and the schema, so that a damaged file is found now and not at the first
     * write.
     */
    private static void requireWal(Connection connection) throws SQLException {
        if (PlainSql.texts(connection, "PRAGMA journal_mode").stream().noneMatch("wal"::equalsIgnoreCase)) {
            throw new SQLException("the file system does not support SQLite's WAL mode; use a local disk");
        }
        PlainSql.execute(connection, "SELECT count(*) FROM sqlite_schema");
    }

    /**
     * Sets the application ID, by which tools such as {@code file} recognize the database. Rejects a file with that of
     * another application.
     */
    private static void requireApplicationId(Connection connection) throws SQLException {
        long id = PlainSql.number(connection, "PRAGMA application_id");
        if (id != 0 && id != APPLICATION_ID) {
            throw new SQLException("it belongs to another application, with application_id " + id + "; give the"
                    + " node a file of its own. To replicate this file together with that application, reset"
                    + " the ID with `PRAGMA application_id = 0`");
        }
        if (id == 0) {
            PlainSql.execute(connection, "PRAGMA application_id = " + APPLICATION_ID);
        }
    }

    private static CorrosionException closeAfter(Path file, SQLException e, Connection connection) {
        CorrosionException explained = explain(file, e);
        try {
            connection.close();
        } catch (SQLException closing) {
            explained.addSuppressed(closing);
        }
        return explained;
    }

    static CorrosionException explain(Path file, SQLException e) {
        int code = SqlErrors.code(e);
        if (code == SqlErrors.NOT_A_DATABASE || code == SqlErrors.CORRUPT) {
            return new CorrosionException(
                    "the file " + file + " is damaged or not a SQLite database (" + SqlErrors.reason(e)
                            + "), or the disk has failed a read. If the error lasts although the disk works, "
                            + SqlErrors.START_ANEW,
                    e);
        }
        return new CorrosionException("cannot open the database " + file + ": " + SqlErrors.explain(e), e);
    }
}
