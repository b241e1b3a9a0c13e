package dev.corrosion.memory;

import dev.corrosion.Row;
import dev.corrosion.values.internal.PlainResult;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Follows the growth of one request, and throws {@link HeapFullException} when the {@link Heap} has no room for it. It
 * needs to be closed only after {@link #reserve}. For one thread at a time.
 */
public final class HeapMeter implements AutoCloseable {

    /** Growth between two looks at the heap. Smaller requests are never refused. */
    private static final int STEP = 16 << 10;

    private static final int REFERENCE = 4;
    private static final int OBJECT = 24;

    /** The driver tells the size of a value only by allocating it, so few threads may do that at a time. */
    private static final Semaphore READING = new Semaphore(2);

    private final @Nullable HeapGuard guard = Heap.current();
    private long held;
    private long reserved;
    private long wanted;
    private long unchecked;

    /** Returns the approximate heap for a value of SQLite. */
    public static long sizeOf(@Nullable Object value) {
        if (value == null) {
            return REFERENCE;
        }
        return OBJECT
                + (value instanceof String text ? text.length() : value instanceof byte[] blob ? blob.length : 0L);
    }

    /** Returns the approximate heap for encoding a row as JSON in a growing buffer. */
    public static long encodingOf(Row row) {
        long bytes = 0;
        for (Object value : row.values()) {
            bytes += sizeOf(value);
            if (value instanceof byte[] blob) {
                bytes += blob.length / 3;
            } else if (value instanceof String text) {
                for (int i = 0; i < text.length(); i++) {
                    char c = text.charAt(i);
                    bytes += c < ' ' || Character.isSurrogate(c) ? 5 : c > '~' ? 2 : c == '"' || c == '\\' ? 1 : 0;
                }
            }
        }
        return 3 * bytes;
    }

    /** Reads and counts a value, as {@link PlainResult#object} returns it. */
    public @Nullable Object read(ResultSet rows, int column) throws SQLException {
        if (guard == null) {
            return PlainResult.object(rows, column);
        }
        READING.acquireUninterruptibly();
        try {
            Object value = PlainResult.object(rows, column);
            allocated(sizeOf(value));
            return value;
        } finally {
            READING.release();
        }
    }

    /** Counts bytes that are on the heap already. */
    public void allocated(long bytes) {
        held += bytes;
        grown(bytes);
    }

    /** Keeps room for bytes that will be allocated before this is closed. */
    public void reserve(long bytes) {
        wanted += bytes;
        grown(bytes);
    }

    private void grown(long bytes) {
        unchecked += bytes;
        if (guard != null && unchecked >= STEP) {
            long more = wanted;
            unchecked = 0;
            wanted = 0;
            guard.reserve(held + reserved, more);
            reserved += more;
        }
    }

    /** Releases what is reserved. The meter can be used again, and small uses then add up to a look at the heap. */
    @Override
    public void close() {
        if (guard != null && reserved > 0) {
            guard.release(reserved);
        }
        held = 0;
        reserved = 0;
        wanted = 0;
    }
}
