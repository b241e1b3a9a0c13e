package dev.corrosion.jdbc;

import dev.corrosion.internal.TransactionTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reader borrowed for one result, or, with a transaction, for as long as one snapshot is needed. */
final class BorrowedReader extends BorrowedConnection {

    private final JdbcReaderPool readers;
    private final boolean snapshot;

    private final Duration idleTimeout;

    /** Releases its permits. */
    final Runnable giveBack;

    BorrowedReader(JdbcReaderPool readers, boolean snapshot, Duration idleTimeout, Runnable giveBack) {
        this.giveBack = giveBack;
        this.readers = readers;
        this.snapshot = snapshot;
        this.idleTimeout = idleTimeout;
    }

    void revokeIfIdle() {
        revokeIfIdle(
                idleTimeout.toNanos(),
                () -> new TransactionTimeoutException(
                        "this result or read-only transaction was closed after it was idle for " + idleTimeout
                                + " (DataSourceOptions.idleTimeout), since it prevents SQLite from emptying the WAL;"
                                + " repeat the read",
                        true));
    }

    /** Returns whether a transaction holds a snapshot. */
    boolean isSnapshot() {
        return snapshot;
    }

    /** There is nothing to commit; reads after a revocation have already failed. */
    @Override
    void commit() {
        rollBack();
    }

    @Override
    void rollBack() {
        revoke(() -> SqlExceptions.closed("result"));
    }

    @Override
    void ended(@Nullable Connection connection, boolean commit) {
        readers.release(this, connection);
    }

    @Override
    void failed(SQLException failure) {
        readers.failed(failure);
    }
}
