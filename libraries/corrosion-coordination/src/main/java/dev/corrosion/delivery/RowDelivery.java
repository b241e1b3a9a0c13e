package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import org.jspecify.annotations.Nullable;

/**
 * Row that a handler receives, in its latest state.
 *
 * @param id the same whenever this state of this row is delivered to the listener again, on any instance
 * @param key values that identify the row, as text
 * @param type kind of the change since the state that was handled last
 * @param row current row; the last known one after a delete
 * @param complete false if {@code row} has only the values of its key and is NULL otherwise, because it was deleted while
 *     this instance was not running
 * @param old row that was handled last, if the type is UPDATE and this instance has seen it
 * @param author author of the change; null if it happened while this instance was not running
 * @param version version of that author; 0 if it is unknown
 * @param attempt number of this attempt on this instance, from 1
 */
public record RowDelivery(
        String id,
        String key,
        SubscriptionEvent.Type type,
        Row row,
        boolean complete,
        @Nullable Row old,
        @Nullable ActorId author,
        long version,
        int attempt) {}
