package dev.corrosion;

import java.util.Collections;
import java.util.List;

/**
 * Result of an atomic transaction. It is committed here, as durable as {@code synchronous} says, and is being
 * replicated.
 *
 * @param actorId this node
 * @param version version of the transaction; 0 if it changed no replicated row
 * @param rowsAffectedBy number of rows inserted, updated or deleted by each statement
 * @param returned rows of the RETURNING clause of each statement; an empty list without one
 */
public record WriteResult(ActorId actorId, long version, List<Long> rowsAffectedBy, List<List<Row>> returned) {

    public WriteResult {
        rowsAffectedBy = List.copyOf(rowsAffectedBy);
        returned = returned.stream().map(List::copyOf).toList();
        if (returned.size() != rowsAffectedBy.size()) {
            throw new IllegalArgumentException(rowsAffectedBy.size() + " statements, but rows of " + returned.size());
        }
    }

    /** Creates a result without RETURNING clauses. */
    public WriteResult(ActorId actorId, long version, List<Long> rowsAffectedBy) {
        this(actorId, version, rowsAffectedBy, Collections.nCopies(rowsAffectedBy.size(), List.of()));
    }

    /** Returns the total number of affected rows. */
    public long rowsAffected() {
        return rowsAffectedBy.stream().mapToLong(Long::longValue).sum();
    }
}
