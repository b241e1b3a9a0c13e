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
     * Reason for a call, other than that the row has changed since it was handled.
     *
     * @param arrival for the state machine only
     * @param unless the call is skipped if one of these states is recorded as handled
     * @param obstacle why the request cannot be delivered
     */
    record Cause(
            @Nullable Arrival arrival,
            @Nullable Request request,
            List<Long> unless,
            @Nullable String obstacle) {

        static final Cause CHANGE = new Cause(null, null, List.of(), null);

        /** Returns whether the database must be checked first, since the call may no longer be needed. */
        boolean needsProof() {
            return request != null || !unless.isEmpty();
        }
    }
}
