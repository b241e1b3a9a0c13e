package dev.corrosion.store.sqlite;

import dev.corrosion.Row;
import dev.corrosion.memory.Heap;
import dev.corrosion.memory.HeapMeter;

/** Estimates and limits the heap that one result takes. */
public final class ResultBytes {

    /** Maximum size of a result that is kept in memory. */
    public static final long MAX = Heap.MAX / 2;

    private static final int ROW = 48;

    private ResultBytes() {}

    public static long of(Row row) {
        long bytes = ROW;
        for (int i = 0; i < row.columns().size(); i++) {
            bytes += HeapMeter.sizeOf(row.get(i));
        }
        return bytes;
    }

    /** Returns the message for a result beyond a limit. */
    public static String tooLarge(long limit) {
        return "more than " + limit
                + " bytes would have to be kept in memory: ask for fewer rows or columns, or raise the heap (-Xmx)";
    }
}
