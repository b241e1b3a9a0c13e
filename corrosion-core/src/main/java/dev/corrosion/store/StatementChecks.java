package dev.corrosion.store;

import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;

/** Constraints that the node enforces after SQLite has run a statement. For the thread that uses the writer connection. */
public interface StatementChecks {

    /** Until {@link #endStatement}, nothing but the statement may write. */
    void beginStatement();

    /**
     * Completes and checks what the statement has written.
     *
     * @throws SQLException if it breaks a constraint; the caller undoes the statement
     */
    void finishStatement() throws SQLException;

    /** Called after each statement, even a failed one. */
    void endStatement();

    /** Makes the transaction fail, because a failed statement could not be undone. */
    void refuseCommit(SQLException cause);

    /** Returns the prepared statements of the writer connection. */
    PreparedStatements statements();
}
