package dev.corrosion.query;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.query.rows.Cause;
import org.jspecify.annotations.Nullable;

/**
 * Change of a maintained result.
 *
 * @param type kind of change
 * @param id id of the row as in its {@link ResultRow}; the id of a deleted row is not reused
 * @param row row after an insert or update; the removed row after a delete
 * @param old row before an update; otherwise null
 * @param cause transaction that caused the change, the last one if there were several; null if unknown
 */
public record ResultChange(
        SubscriptionEvent.Type type,
        long id,
        Row row,
        @Nullable Row old,
        @Nullable Cause cause) {

    static ResultChange insert(long id, Row row, @Nullable Cause cause) {
        return new ResultChange(SubscriptionEvent.Type.INSERT, id, row, null, cause);
    }

    static ResultChange update(long id, Row row, Row old, @Nullable Cause cause) {
        return new ResultChange(SubscriptionEvent.Type.UPDATE, id, row, old, cause);
    }

    static ResultChange delete(long id, Row row, @Nullable Cause cause) {
        return new ResultChange(SubscriptionEvent.Type.DELETE, id, row, null, cause);
    }
}
