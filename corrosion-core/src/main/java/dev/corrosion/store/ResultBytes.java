package dev.corrosion.store;

import dev.corrosion.Row;
import org.jspecify.annotations.Nullable;

/** Estimates and limits the heap that one result takes. */
public final class ResultBytes {

    /** Maximum size of a result that is kept in memory. */
    public static final long MAX = Runtime.getRuntime().maxMemory() / 4;

    private static final int ROW = 48;
    private static final int VALUE = 24;

    private ResultBytes() {}

    public static long of(Row row) {
        long bytes = ROW;
        for (int i = 0; i < row.columns().size(); i++) {
            bytes += ofValue(row.get(i));
        }
        return bytes;
    }

    public static long ofValue(@Nullable Object value) {
        return VALUE + (value instanceof String text ? text.length() : value instanceof byte[] blob ? blob.length : 0L);
    }

    /** Returns the message for a result beyond a limit. */
    public static String tooLarge(long limit) {
        return "more than " + limit
                + " bytes would have to be kept in memory: ask for fewer rows or columns, or raise the heap (-Xmx)";
    }
}
