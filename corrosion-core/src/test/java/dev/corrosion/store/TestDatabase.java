package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.store.sqlite.CopyProgress;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.Statements;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Database with a table {@code t (a PRIMARY KEY)}, which records events and whose writer thread can be blocked. */
public final class TestDatabase implements AutoCloseable, ConnectionSetup {

    /** Tasks that wait together share a transaction, however long the machine keeps the writer thread waiting. */
    static final GroupCommit.Limits NO_LIMITS = new GroupCommit.Limits(Watchdog.NEVER, Watchdog.NEVER);

    public final List<String> events = Collections.synchronizedList(new ArrayList<>());
    public final Database database;

    public TestDatabase(Path file) {
        this(file, DatabaseOptions.DEFAULTS);
    }

    TestDatabase(Path file, DatabaseOptions options) {
        this(file, options, NO_LIMITS);
    }

    TestDatabase(Path file, DatabaseOptions options, GroupCommit.Limits limits) {
        this.database = SqliteDatabase.open(file, options, this, limits);
    }

    @Override
    public void configure(Connection connection) throws SQLException {
        run(connection, "CREATE TABLE IF NOT EXISTS t (a PRIMARY KEY)");
        run(connection, "CREATE TABLE IF NOT EXISTS large (id INTEGER PRIMARY KEY, bytes)");
        // a row in this table makes the COMMIT fail, not the INSERT
        run(connection, "PRAGMA foreign_keys = ON");
        run(connection, "CREATE TABLE IF NOT EXISTS orphan (a REFERENCES t (a) DEFERRABLE INITIALLY DEFERRED)");
    }

    @Override
    public void committed() {
        events.add("commit");
    }

    @Override
    public void rolledBack() {
        events.add("rollback");
    }

    @Override
    public void rolledBackToSavepoint() {
        events.add("undone");
    }

    public static long run(Connection connection, String sql) throws SQLException {
        try (java.sql.Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }

    /** Executes statements on the writer thread. Each is a transaction of its own, so they may include VACUUM. */
    public void execute(String statements) {
        database.writeInternal(new WriteTask<Long>() {
                    @Override
                    public Long run(Connection connection) throws SQLException {
                        return TestDatabase.run(connection, statements);
                    }

                    @Override
                    public boolean replacesContent() {
                        return true;
                    }
                })
                .join();
    }

    /** Returns a task that inserts this value, and records its run and its notification after the COMMIT. */
    public WriteTask<Integer> insert(int value) {
        return new WriteTask<>() {
            @Override
            public Integer run(Connection connection) throws SQLException {
                events.add("run " + value);
                TestDatabase.run(connection, "INSERT INTO t VALUES (" + value + ")");
                return value;
            }

            @Override
            public void committed(Integer result) {
                events.add("told " + result);
            }
        };
    }

    /** Blocks the writer thread until {@link Hold#release}, which also clears the events. */
    Hold hold() {
        return new Hold();
    }

    final class Hold {
        private final CountDownLatch release = new CountDownLatch(1);
        private final CompletableFuture<Integer> task;

        Hold() {
            CountDownLatch running = new CountDownLatch(1);
            task = database.writeInternal(new WriteTask<>() {
                @Override
                public Integer run(Connection connection) {
                    running.countDown();
                    await(release);
                    return 0;
                }

                @Override
                public void committed(Integer result) {
                    events.clear();
                }
            });
            await(running);
        }

        void release() {
            release.countDown();
            task.join();
        }
    }

    static void await(CountDownLatch latch) {
        try {
            if (!latch.await(2, TimeUnit.MINUTES)) {
                throw new IllegalStateException("timed out after 2 minutes");
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the damage that SQLite finds in the file; empty if there is none. */
    public List<String> damage() {
        try {
            return database.read(DatabaseBackup::quickCheck);
        } catch (CorrosionException e) {
            if (SqlErrors.isFatal(e)) {
                return List.of(String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    public List<Object> values() {
        List<Row> rows = database.read(c -> Statements.query(c, Statement.of("SELECT a FROM t ORDER BY a")));
        return rows.stream().map(row -> row.get(0)).toList();
    }

    @Override
    public void close() {
        database.close();
    }

    /** Copies a database file through a connection of its own. */
    public static void copyFile(Path database, Path target) throws SQLException {
        try (Connection connection = DatabaseBackup.openForCopy(database)) {
            DatabaseBackup.copy(connection, target, CopyProgress.NONE, 0);
        }
    }
}
