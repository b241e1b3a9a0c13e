package dev.corrosion.delivery;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that a row has entered the result and, as far as this instance knows, has had no call for that. It keeps
 * the values, so that the INSERT can be delivered even if the row leaves again.
 */
final class Arrival {

    /** State in which it entered. */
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

    /** Whether it may be an old change that was handled across a partition, and whose receipt is still on its way. */
    boolean isLate;

    /** Whether it waits to be stored. */
    boolean isQueued;

    boolean isStored;

    Arrival(ChangedRow row, long state, @Nullable ChangedRow before) {
        this.first = state;
        this.before = before;
        this.row = row;
        this.state = state;
    }

    /** Returns the states of which a mark or a receipt shows that it has been handled. */
    List<Long> states() {
        return List.of(first, state);
    }
}
