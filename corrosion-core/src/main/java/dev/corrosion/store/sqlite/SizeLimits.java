package dev.corrosion.store.sqlite;

/** Sizes that SQLite is told to enforce. */
public final class SizeLimits {
    /** Maximum size of a replicated value together with the primary key of its row: both must fit into one message. */
    public static final int MAX_VALUE_BYTES = 8 * 1024 * 1024;

    /** Maximum size of the data around a value where it is stored for sending: names, numbers and preceding changes. */
    public static final int ENVELOPE_BYTES = 1024 * 1024;

    /** Maximum size of a value, and of a row, on the writer connection. */
    public static final int MAX_ROW_BYTES = MAX_VALUE_BYTES + ENVELOPE_BYTES;

    /** Maximum size of a statement's text. It has room for the most parameters that SQLite accepts. */
    static final int MAX_SQL_BYTES = 4_000_000;

    /** Size to which the WAL is truncated when it restarts, and its growth between two checkpoints. */
    public static final long WAL_STEP_BYTES = 8L << 20;

    private SizeLimits() {}
}
