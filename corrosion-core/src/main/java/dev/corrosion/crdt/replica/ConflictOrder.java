package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.ValueOrder;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Decides between two writes of a cell in the same life of its row (M1 to M4). The larger write wins. */
public final class ConflictOrder {

    /** Orders the records of equal writes, so that all nodes keep the same one (D8). One that was recorded again replaces its original (G5). */
    public static final Comparator<SiteStamp> RECORDS = Comparator.<SiteStamp>comparingInt(
                    stamp -> RowHistory.repetitions(stamp.ts()))
            .thenComparing(SiteStamp::site);

    private ConflictOrder() {}

    /** Compares the column versions, and then the values. Between writes that are equal so far, either leaves the same row. */
    public static int compare(Cell cell, Cell other) {
        return compare(cell.colVersion(), cell.value(), other.colVersion(), other.value());
    }

    private static int compare(long colVersion, @Nullable Object value, long otherVersion, @Nullable Object other) {
        return colVersion != otherVersion ? Long.compare(colVersion, otherVersion) : ValueOrder.compare(value, other);
    }

    /** Returns whether a cell changes the value or the column version of another. */
    public static boolean beats(Cell cell, @Nullable Cell other) {
        return other == null || compare(cell, other) > 0;
    }

    static boolean beats(SiteStamp stamp, @Nullable Object value, SiteStamp otherStamp, @Nullable Object other) {
        int order = compare(stamp.colVersion(), value, otherStamp.colVersion(), other);
        return order > 0 || (order == 0 && RECORDS.compare(stamp, otherStamp) > 0);
    }
}
