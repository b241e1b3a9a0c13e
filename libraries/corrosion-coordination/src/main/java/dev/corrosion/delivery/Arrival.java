package dev.corrosion.delivery;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that a row has entered the result and, as far as this instance knows, has had no call for that. It keeps
 * the values, so that the INSERT can be delivered even if the row leaves again.
 */
final class Arrival {

    /** Hash of the values with which the row entered the result; see {@link RowState}. */
    final long first;

    /**
     * The deletion by which the row had left the result before, which may still have to be delivered; null if there is
     * none.
     */
    final @Nullable ChangedRow before;

    /** Latest row that was in the result, and its state. */
    ChangedRow row;

    long state;

    /** Whether the row has belonged to this instance ever since, so that no other one has handled it. */
    boolean isOwn;

    /** Whether the other side of a partition may have handled this change, and its record of that is still to come. */
    boolean isLate;

    /** Whether the row is queued in {@link Departures}, to be saved in the database. */
    boolean isQueued;

    boolean isStored;

    Arrival(ChangedRow row, long state, @Nullable ChangedRow before) {
        this.first = state;
        this.before = before;
        this.row = row;
        this.state = state;
    }

    /** Returns the row's first and latest state. If either is recorded as handled, the row needs no INSERT. */
    List<Long> states() {
        return List.of(first, state);
    }
}
