package dev.corrosion.delivery;

import dev.corrosion.SubscriptionEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Row that this instance has begun to handle.
 *
 * @param state its state, which counts as handled afterwards
 * @param type kind of the change; null if only the mark must go, without a call
 * @param row latest row; null for a deleted row that this instance has never seen
 * @param old row that was handled last, if known
 * @param previous state that was handled last
 */
record Work(
        String key,
        long state,
        SubscriptionEvent.@Nullable Type type,
        @Nullable ChangedRow row,
        @Nullable ChangedRow old,
        long previous,
        int attempt,
        Cause cause) {

    /**
     * What a call settles besides the difference between a row and its mark.
     *
     * @param arrival for the state machine only
     * @param unless states of which a mark or a receipt makes the call needless
     * @param obstacle why the request cannot be delivered
     */
    record Cause(
            @Nullable Arrival arrival,
            @Nullable Request request,
            List<Long> unless,
            @Nullable String obstacle) {

        static final Cause CHANGE = new Cause(null, null, List.of(), null);

        /** Returns whether the database decides if there is a call. */
        boolean needsProof() {
            return request != null || !unless.isEmpty();
        }
    }
}
