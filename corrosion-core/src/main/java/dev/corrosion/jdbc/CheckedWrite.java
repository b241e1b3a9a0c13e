package dev.corrosion.jdbc;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.store.StatementChecks;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Runs one write of a JDBC caller under the foreign keys. They are checked after SQLite has run the statement, so a savepoint undoes
 * a refused one, and the transaction goes on.
 */
final class CheckedWrite {

    private static final NodeLog log = new NodeLog(CheckedWrite.class);

    private static final String NAME = "corrosion_checked";

    private final StatementChecks keys;
    private final PreparedStatements statements;
    private final boolean needsSavepoint;
    private boolean hasSavepoint;
    private @Nullable ReturnedRows returned;

    /** @param needsSavepoint false if a failure rolls back the transaction anyway */
    CheckedWrite(StatementChecks keys, boolean needsSavepoint) {
        this.needsSavepoint = needsSavepoint;
        this.keys = keys;
        this.statements = keys.statements();
    }

    /**
     * Like {@link PreparedStatement#execute}. SQLite writes all rows before it returns the first. The caller calls {@link #release} once
     * it has read or closed a result.
     */
    boolean execute(PreparedStatement prepared) throws SQLException {
        if (needsSavepoint) {
            statements.update("SAVEPOINT " + NAME);
            hasSavepoint = true;
        }
        keys.beginStatement();
        try {
            boolean hasRows;
            try {
                hasRows = prepared.execute();
            } catch (SQLException e) {
                // OR FAIL keeps the rows that were written before the failure.
                if (SqlErrors.code(e) == SqlErrors.CONSTRAINT) {
                    finish(prepared, false);
                }
                release();
                throw e;
            }
            finish(prepared, hasRows);
            if (!hasRows) {
                release();
            }
            return hasRows;
        } finally {
            keys.endStatement();
        }
    }

    /** Returns the result for a caller that may run other statements while it is open. */
    ResultSet result(PreparedStatement prepared) throws SQLException {
        if (!hasSavepoint) {
            return prepared.getResultSet();
        }
        returned = new ReturnedRows(prepared.getResultSet(), statements);
        return Proxies.of(ResultSet.class, returned);
    }

    /** Ends the statement if its result is still open, since SQLite would set no savepoint for the next write. */
    void makeWay() throws SQLException {
        if (returned != null) {
            returned.readAhead();
            release();
        }
    }

    private void finish(PreparedStatement prepared, boolean hasRows) throws SQLException {
        try {
            keys.finishStatement();
        } catch (SQLException e) {
            if (!undo(prepared, hasRows)) {
                keys.refuseCommit(e);
            }
            release();
            throw e;
        }
    }

    private boolean undo(PreparedStatement prepared, boolean hasRows) {
        try {
            if (hasRows) {
                prepared.getResultSet().close();
            }
            if (hasSavepoint) {
                statements.update("ROLLBACK TO " + NAME);
            }
            return hasSavepoint;
        } catch (SQLException e) {
            return false;
        }
    }

    boolean hasSavepoint() {
        return hasSavepoint;
    }

    /** A savepoint that stays is harmless: it ends with the transaction, or is gone with it. */
    void release() {
        returned = null;
        try {
            if (hasSavepoint) {
                hasSavepoint = false;
                statements.update("RELEASE " + NAME);
            }
        } catch (SQLException e) {
            log.debug("The savepoint of a statement was not released: {}", e.toString());
        }
    }
}
