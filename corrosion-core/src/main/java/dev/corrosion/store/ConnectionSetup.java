package dev.corrosion.store;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Prepares the writer connection, with functions and tables, and keeps state in memory consistent with the database.
 *
 * <p>Not called concurrently: {@link #configure} runs on the thread that opens the database, the other methods on the
 * writer thread.
 */
@FunctionalInterface
public interface ConnectionSetup {

    /** Called once, before the first write, outside a transaction. If it throws, the database is not opened. */
    void configure(Connection connection) throws SQLException;

    /**
     * Called after each COMMIT, before the tasks of the transaction are notified. The commit cannot be undone: an
     * exception ends the writer thread.
     */
    default void committed() {}

    /** Called after each transaction that was rolled back, for any reason. */
    default void rolledBack() {}

    /** Called in a transaction before another task joins it; {@link #rolledBackToSavepoint} returns to this state. */
    default void savepointCreated() {}

    /**
     * Called when the changes of the last task were rolled back. The transaction continues with those of the tasks
     * before it.
     */
    default void rolledBackToSavepoint() {}

    /**
     * Called when the whole content of the database was replaced, before {@link #committed}. State in memory belongs to
     * the previous content.
     */
    default void replaced(Connection connection) throws SQLException {}

    /** Called before a checkpoint, outside a transaction. It takes place even if this fails. */
    default void checkpointing(Connection connection) throws SQLException {}

    /** Called after a checkpoint that has moved all of the WAL into the file, except for the last one; outside a transaction. */
    default void checkpointed(Connection connection) throws SQLException {}

    /** Called before the connection is closed in an orderly way, outside a transaction. */
    default void closing(Connection connection) throws SQLException {}

    /**
     * Called after the connection has been closed.
     *
     * @param complete whether all data is in the database file and on disk
     */
    default void closed(boolean complete) {}
}
