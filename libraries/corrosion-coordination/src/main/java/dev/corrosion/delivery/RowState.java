package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Number that stands for the content of a row: 40 bits of a hash of its values, and 24 bits that identify the query. The
 * same on all nodes and in all versions, since it is stored.
 */
final class RowState {

    /** State of a row that does not exist. */
    static final long NONE = 0;

    private static final int QUERY_BITS = 24;
    private static final int QUERY_MASK = (1 << QUERY_BITS) - 1;

    /** Equal to no state of a row, and made for no query: the row exists and must be delivered again. */
    static final long CHANGED = 1L << QUERY_BITS;

    /**
     * The row was handled under another query, and only that query selects it. It stays recorded as handled in case
     * that query is used again, as after a rollback.
     */
    static final long LEFT_OUT = 2L << QUERY_BITS;

    /** The row no longer exists, and the record that it was handled must be deleted without a call. */
    static final long OBSOLETE = 3L << QUERY_BITS;

    private RowState() {}

    /**
     * Returns the number of a query, which is not 0.
     *
     * @param columns columns of its result, which a new column of a table changes if the query selects all
     */
    static int query(Statement statement, List<String> key, List<String> columns) {
        MessageDigest digest = Sha256.newDigest();
        add(digest, statement.sql());
        statement.parameters().forEach(value -> add(digest, value));
        statement.named().forEach((name, value) -> {
            add(digest, name);
            add(digest, value);
        });
        key.forEach(column -> add(digest, column));
        columns.forEach(column -> add(digest, column));
        return Math.max(1, (int) ByteBuffer.wrap(digest.digest()).getLong() & QUERY_MASK);
    }

    /** Returns the number that queries share which differ only in the values of their parameters; 0 if there are none. */
    static int shape(DeliveryOptions options, List<String> columns) {
        return options.hasSides() ? query(Statement.of(options.template()), options.key(), columns) : 0;
    }

    /** Returns whether two states stand for the same values, whichever queries they were computed for. */
    static boolean hasSameValues(long one, long other) {
        return one >> QUERY_BITS == other >> QUERY_BITS;
    }

    /** Returns the number of the query for which a state was computed; 0 for none. */
    static int query(long state) {
        return (int) state & QUERY_MASK;
    }

    static long of(int query, Row row) {
        MessageDigest digest = Sha256.newDigest();
        row.values().forEach(value -> add(digest, value));
        return (ByteBuffer.wrap(digest.digest()).getLong() & ~(long) QUERY_MASK) | query;
    }

    /** Adds the type, the length and the content of a value, so that different rows have different bytes. */
    private static void add(MessageDigest digest, @Nullable Object value) {
        byte type = (byte) (value == null ? 0 : value instanceof Long ? 1 : value instanceof Double ? 2 : 3);
        byte[] content;
        if (value instanceof byte[] bytes) {
            type = 4;
            content = bytes;
        } else {
            content = String.valueOf(value).getBytes(StandardCharsets.UTF_8);
        }
        digest.update(type);
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(content.length).array());
        digest.update(content);
    }
}
