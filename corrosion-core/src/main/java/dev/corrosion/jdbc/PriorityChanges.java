package dev.corrosion.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The changes with priority that wait for the writer. */
public interface PriorityChanges {

    /** Returns whether a local or received one waits. Any thread. */
    boolean isWaiting();

    /**
     * Returns the received ones that may be applied ahead of all else that waits, or null. On the writer thread.
     *
     * @param tried the {@link Received#keys} of those to leave out
     */
    @Nullable Received received(Set<Object> tried);

    /** Versions of other nodes, which pass a transaction together or not at all. On the writer thread. */
    interface Received {

        List<Object> keys();

        /** Merges them within a transaction that the caller rolls back. */
        void rehearse(Connection connection) throws SQLException;

        /** Lets a task run next that applies them, and nothing else. */
        void advance();
    }
}
