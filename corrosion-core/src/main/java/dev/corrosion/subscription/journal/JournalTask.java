package dev.corrosion.subscription.journal;

import java.sql.SQLException;

/** Work in a transaction of the {@link Journal}. */
public interface JournalTask {

    /**
     * Does the work, or a part of it, in a shared transaction. May be repeated if the transaction fails, so state must
     * only change in {@link #written}. On the journal thread.
     */
    void write(JournalTables tables) throws SQLException;

    /** Returns whether the next {@link #write} completes the task. */
    default boolean isLastPart() {
        return true;
    }

    /** The last {@link #write} is on disk. Called in the order in which the tasks were added; must not block. */
    void written();

    /** The task has failed; {@link #write} is not called again. In order, too. */
    void failed(Throwable reason);

    /** Returns the approximate number of rows written by the next part. */
    int rows();

    /** Returns the memory used while the task waits. */
    default long bytes() {
        return 0;
    }
}
