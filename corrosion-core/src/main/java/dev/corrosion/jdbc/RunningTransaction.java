package dev.corrosion.jdbc;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.store.StatementChecks;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Access to the transaction of a {@link TransactionRunner.Body}, for the thread that uses its connection. */
public interface RunningTransaction {

    /**
     * Runs statements. After a failure, the caller undoes them.
     *
     * @param traced whether tracing agents record them; false for a trial or a replay
     */
    WriteResult write(Connection connection, List<Statement> statements, boolean traced);

    RepeatableFunctions functions();

    /** Returns null if the database has none. */
    default @Nullable StatementChecks foreignKeys() {
        return null;
    }

    /** Returns what the transaction has written so far; null if that would take more memory. */
    @Nullable Draft draft(Connection connection, long maxBytes) throws SQLException;

    /** The cells that a transaction had written when it was rolled back for a replay. */
    interface Draft {

        /**
         * Notes the effect of a separate write that the caller has tried on top of the transaction.
         *
         * @param succeeded tells at the replay whether the real write has succeeded
         */
        void noteRehearsal(Connection connection, BooleanSupplier succeeded) throws SQLException;

        boolean hasSameValues(@Nullable Draft other);

        /**
         * Runs the replay, and returns the name of a table in which it would undo a later local write, or store other
         * values than the first run; else null.
         */
        @Nullable String findLostWrite(Connection connection, Replay replay) throws SQLException;
    }

    /** Replay of a transaction. */
    interface Replay {

        /** Returns whether a query has given another result than in the first run. */
        boolean run() throws SQLException;
    }
}
