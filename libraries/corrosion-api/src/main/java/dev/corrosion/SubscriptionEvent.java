package dev.corrosion;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Event of a subscription. Events arrive in this order: one {@link Columns}, a {@link RowSnapshot} per row, one
 * {@link EndOfQuery}, then a {@link RowChange} for every change. A subscription that continues from an earlier change
 * receives the columns followed by changes.
 *
 * <p>The snapshot with all changes up to one with {@link RowChange#last} equals the result of the query.
 */
public sealed interface SubscriptionEvent {

    /**
     * Columns of the result.
     *
     * @param subscription id for {@link SubscriptionOptions#from}, which continues this subscription after a change
     * @param names column names in order
     */
    record Columns(UUID subscription, List<String> names) implements SubscriptionEvent {}

    /**
     * Row of the current result.
     *
     * @param rowId ID that is stable and unique within this subscription
     */
    record RowSnapshot(long rowId, Row row) implements SubscriptionEvent {}

    /**
     * The snapshot is complete.
     *
     * @param changeId id before the first change
     * @param versions for each actor, the version up to which everything is in the snapshot
     */
    record EndOfQuery(long changeId, Map<ActorId, Long> versions) implements SubscriptionEvent {}

    /**
     * Change of the result.
     *
     * @param type kind of the change
     * @param rowId ID of the row, as in its snapshot or insert
     * @param row row after an insert or update, deleted row after a delete
     * @param old row before an update, otherwise null
     * @param changeId increases by one with each change. Of {@linkplain SubscriptionOptions.OnLag#COALESCE coalesced}
     *     changes, the last has the ID of the last original change, and the others have the ID before all of them, so
     *     that a subscriber that continues from there receives all of them again
     * @param actor author of the change; null if it was not a transaction, such as a snapshot that replaced the
     *     database or a change of membership, or if a durable query was not observed at the time
     * @param version version of that actor; 0 if there is none
     * @param last whether the result is consistent after this change; false if more changes of the same transaction
     *     follow
     */
    record RowChange(
            Type type,
            long rowId,
            Row row,
            @Nullable Row old,
            long changeId,
            @Nullable ActorId actor,
            long version,
            boolean last)
            implements SubscriptionEvent {}

    /** Kind of a change. */
    enum Type {
        INSERT,
        UPDATE,
        DELETE
    }
}
