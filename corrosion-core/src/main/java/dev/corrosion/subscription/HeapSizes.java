package dev.corrosion.subscription;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.store.sqlite.ResultBytes;

/** Approximate heap sizes. */
final class HeapSizes {

    private static final int CHANGE = 96;

    private HeapSizes() {}

    static long of(RowChange change) {
        Row old = change.old();
        return CHANGE + ResultBytes.of(change.row()) + (old == null ? 0 : ResultBytes.of(old));
    }
}
