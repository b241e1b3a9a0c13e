package dev.corrosion.internal;

import java.sql.SQLTransactionRollbackException;

/** The node has rolled back a JDBC transaction that was idle, or open, for too long. */
public final class TransactionTimeoutException extends SQLTransactionRollbackException {

    private final boolean idle;

    public TransactionTimeoutException(String message, boolean idle) {
        super(message, "40000");
        this.idle = idle;
    }

    public boolean wasIdle() {
        return idle;
    }
}
