package dev.corrosion.store;

import java.sql.Connection;
import java.sql.SQLException;

/** Reads from one snapshot; see {@link Database#read}. */
@FunctionalInterface
public interface ReadTask<T> {

    /** Reads from the connection, which has one snapshot throughout. The connection must not be used afterwards. */
    T run(Connection connection) throws SQLException;

    /** A read that nobody waits for, and that is repeated later. It is cancelled as soon as the writer must empty the WAL. */
    @FunctionalInterface
    interface Background<T> extends ReadTask<T> {}

    /** A read that runs one statement, which has one snapshot without a transaction. */
    @FunctionalInterface
    interface Single<T> extends ReadTask<T> {}
}
