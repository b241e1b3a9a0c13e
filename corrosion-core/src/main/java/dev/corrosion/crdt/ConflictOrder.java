package dev.corrosion.crdt;

import dev.corrosion.ActorId;
import org.jspecify.annotations.Nullable;

/** Decides between two writes of a cell in the same life of its row (M1 to M4). The larger write wins. */
public final class ConflictOrder {

    private ConflictOrder() {}

    /** Compares the column versions, and then the values. Between writes that are equal so far, either leaves the same row. */
    public static int compare(long colVersion, @Nullable Object value, long otherVersion, @Nullable Object other) {
        return colVersion != otherVersion ? Long.compare(colVersion, otherVersion) : ValueOrder.compare(value, other);
    }

    /** Returns whether a change replaces a stored cell. The actors break a tie, so that all nodes keep the same record (D8). */
    public static boolean beats(Change change, long colVersion, @Nullable Object value, ActorId actor) {
        int order = compare(change.colVersion(), change.val(), colVersion, value);
        return order > 0 || (order == 0 && change.site().compareTo(actor) > 0);
    }
}
