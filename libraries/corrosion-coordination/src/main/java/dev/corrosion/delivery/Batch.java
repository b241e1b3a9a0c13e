package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Content of one transaction of an instance.
 *
 * @param marks states that have been handled, by key; {@link RowState#NONE} deletes the mark
 * @param failures rows that have been given up
 * @param retried keys of requests that are fulfilled
 * @param stored arrivals that become requests
 * @param receipts deletions that have been handled
 * @param instance row of this instance; null if it does not change
 * @param forgotten nodes whose rows are deleted
 */
record Batch(
        Map<String, Long> marks,
        List<Failure> failures,
        List<String> retried,
        List<Stored> stored,
        List<Work> receipts,
        @Nullable Instance instance,
        List<ActorId> forgotten) {

    /** Row that has been given up. */
    record Failure(Work work, String error) {}

    /**
     * Row that still needs its INSERT, and is saved in the table of failures to survive a crash.
     *
     * @param states the row needs no call if one of these is recorded as handled, unless {@code isOwn}
     * @param reason text of {@link Request}
     * @param waits false if it is listed as failed
     */
    record Stored(String key, Row row, List<Long> states, boolean isOwn, String reason, boolean waits) {}
}
