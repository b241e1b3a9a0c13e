package dev.corrosion.query;

import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Result of a query, maintained with a certain plan. A failed call changes nothing. Not thread-safe. */
interface KeptResult {

    /** Returns the changes from the current state, initially empty, to the snapshot. */
    List<ResultChange> reset(Connection snapshot, @Nullable Cause cause) throws SQLException;

    /** Returns the changes, given that only these rows have changed. */
    List<ResultChange> update(Connection snapshot, ChangedRows changed) throws SQLException;

    /** Returns the rows in the order of the query, if it has one. */
    List<ResultRow> rows();

    int size();

    /** See {@link Evaluation#maxKeys}. */
    int maxKeys();

    /** See {@link Evaluation#completeNanos}. */
    long completeNanos();
}
