package dev.corrosion.benchmarks.store;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.sqlite.SQLiteConfig;

/** SQLite database with the table of the benchmark and a single connection. Not thread-safe. This class uses plain SQLite. */
class Subject implements AutoCloseable {

    static final String CREATE_TABLE = "CREATE TABLE services (id TEXT NOT NULL PRIMARY KEY, name, addr, port, meta)";

    private static final int CACHE_KIB = 16 * 1024;

    private final Path file;
    private final Connection connection;
    private final PreparedStatements statements;

    /** @param loadExtensions whether to allow loading SQLite extensions */
    Subject(Path file, boolean loadExtensions) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        config.setSynchronous(SQLiteConfig.SynchronousMode.NORMAL);
        config.setCacheSize(-CACHE_KIB);
        config.enableRecursiveTriggers(true);
        config.enforceForeignKeys(false);
        config.setGetGeneratedKeys(false);
        config.enableLoadExtension(loadExtensions);
        this.file = file;
        this.connection = config.createConnection("jdbc:sqlite:" + file);
        this.statements = new PreparedStatements(connection);
    }

    /** Creates the table. */
    void createTable() throws SQLException {
        execute(CREATE_TABLE);
    }

    final Connection connection() {
        return connection;
    }

    final PreparedStatement statement(String sql) throws SQLException {
        return statements.get(sql);
    }

    final void execute(String sql) throws SQLException {
        PlainSql.execute(connection, sql);
    }

    /** Begins a write transaction. */
    void begin() throws SQLException {
        statement("BEGIN IMMEDIATE").execute();
    }

    void commit() throws SQLException {
        statement("COMMIT").execute();
    }

    /** Returns the size of the database file after a checkpoint. */
    final long bytes() throws SQLException {
        execute("PRAGMA wal_checkpoint(TRUNCATE)");
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a timestamp for a transaction, as assigned by a node. */
    static String timestamp() {
        return Long.toString(System.currentTimeMillis());
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
