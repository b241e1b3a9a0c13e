package dev.corrosion.store;

import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteConnectionConfig;

/**
 * Transaction of the writer connection, with savepoints for tasks that share it. Some errors, such as a full disk or an
 * interrupt, and {@code OR ROLLBACK} make SQLite roll it back; see {@link #isOpen}. Writer thread only.
 */
final class Transaction implements SQLiteCommitListener {

    private final PreparedStatements statements;
    private final SQLiteConnectionConfig driver;
    private boolean open;

    Transaction(Connection connection) {
        this.statements = new PreparedStatements(connection);
        SQLiteConnection sqlite = (SQLiteConnection) connection;
        this.driver = sqlite.getConnectionConfig();
        sqlite.addCommitListener(this);
    }

    /** Returns whether the changes since {@link #begin} can still be committed. */
    boolean isOpen() {
        return open;
    }

    void begin() throws SQLException {
        driver.setAutoCommit(false);
        try {
            run("BEGIN IMMEDIATE");
            open = true;
        } finally {
            open(open);
        }
    }

    /** Starts the changes of one task, until {@link #releaseSavepoint} or {@link #rollBackToSavepoint}. */
    void createSavepoint() throws SQLException {
        run("SAVEPOINT __corrosion_task");
    }

    void releaseSavepoint() throws SQLException {
        run("RELEASE __corrosion_task");
    }

    void rollBackToSavepoint() throws SQLException {
        run("ROLLBACK TO __corrosion_task");
        run("RELEASE __corrosion_task");
    }

    void commit() throws SQLException {
        run("COMMIT");
        open(false);
    }

    /** Rolls back, unless SQLite has done so already. */
    void rollBack() throws SQLException {
        if (open) {
            run("ROLLBACK");
        }
    }

    /** Tells the driver, too, which otherwise tries to begin a transaction with each statement. */
    private void open(boolean now) {
        open = now;
        driver.setAutoCommit(!now);
    }

    private void run(String sql) throws SQLException {
        statements.get(sql).execute();
    }

    @Override
    public void onCommit() {
        // COMMIT can still fail after this call
    }

    @Override
    public void onRollback() {
        open(false);
    }
}
