package dev.corrosion.jdbc;

import dev.corrosion.Statement;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs transactions of the node, which are recorded, committed as one version and sent to peers. */
@FunctionalInterface
public interface TransactionRunner {

    /** Content of a transaction. */
    @FunctionalInterface
    interface Body {
        /** Runs on the writer thread, inside the transaction. An exception rolls back everything. */
        void run(Connection connection) throws SQLException;

        /** Gets the replicated tables that it has changed, before the commit. An exception rolls back everything. */
        default void check(Set<String> tables) {}

        /** See {@link dev.corrosion.store.WriteTask#runsNext}. */
        default boolean runsNext() {
            return false;
        }

        /**
         * Returns whether it continues the running transaction, which submits it on the writer thread. It then has the same
         * timestamp, and runs even if new writes are refused.
         */
        default boolean resumes() {
            return false;
        }

        /** See {@link dev.corrosion.store.WriteTask#statements}. */
        default @Nullable List<Statement> statements() {
            return null;
        }
    }

    /**
     * Runs the body in its own transaction.
     *
     * @param timeout maximum time for waiting and running together
     * @return future that completes after the commit. It fails with the exception of the body, or with the reason why
     *     nothing can be written. Cancelling it before its turn removes it from the queue
     */
    CompletableFuture<?> write(Body body, Duration timeout);
}
