package dev.corrosion.store;

import dev.corrosion.Statement;
import dev.corrosion.store.sqlite.DatabaseBackup;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Transaction: everything that it writes is committed, or nothing; see {@link Database#write}. */
@FunctionalInterface
public interface WriteTask<T> {

    /**
     * Writes within the transaction, on the writer thread. Must neither begin nor end transactions. An exception rolls
     * back everything that it wrote. Runs again if a task that shares its transaction causes a rollback, so put side
     * effects outside the connection into {@link #committed}.
     */
    T run(Connection connection) throws SQLException;

    /**
     * Runs on the writer thread after COMMIT and before the next transaction, in the order of {@link #run}, so that
     * state in memory changes in the same order as the database. Must not throw: the commit cannot be undone.
     */
    default void committed(T result) {}

    /** Returns whether the task needs its own transaction. Other tasks may share one with those that wait with them. */
    default boolean needsOwnTransaction() {
        return false;
    }

    /**
     * Returns whether the task replaces the whole content with {@link DatabaseBackup#restore} or VACUUM, which is a transaction
     * itself. The task then runs alone and outside a transaction, and an exception before the replacement rolls back
     * nothing.
     */
    default boolean replacesContent() {
        return false;
    }

    /** Returns whether its caller will wait for {@link Database#flushed}, so that an early COMMIT is worth its cost. */
    default boolean awaitsFlush() {
        return false;
    }

    /** Returns whether the task passes the other local transactions that wait. */
    default boolean isUrgent() {
        return false;
    }

    /**
     * Returns whether the task runs before all tasks that wait, also before earlier ones of this kind. An open transaction
     * uses that to hand the writer to another task and to get it back, with nothing else in between.
     */
    default boolean runsNext() {
        return false;
    }

    /** Returns all that the task does; null if that is not known before it runs. */
    default @Nullable List<Statement> statements() {
        return null;
    }
}
