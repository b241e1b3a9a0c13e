package dev.corrosion.delivery;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A row has entered the result, and this instance knows of no call for that. The call is owed even if the row leaves. */
final class Arrival {

    /** State in which it entered. */
    final long first;

    /** How it had left before, if the deletion may still have to be delivered. */
    final @Nullable ChangedRow before;

    /** Latest row that was in the result, and its state. */
    ChangedRow row;

    long state;

    /** Whether the row has belonged to this instance ever since, so that no other one has handled it. */
    boolean isOwn;

    /** Whether it may be old news that reaches this node only now, ahead of the receipt. */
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
