package dev.corrosion.crdt;

import java.util.List;

/**
 * Position of a scan over all row records: after this key in the table with this number. Immutable, and valid in any
 * later transaction: the next record is looked up by value, whether or not the key and the table still exist.
 *
 * @param table number of the table
 * @param key last key that was read; empty before the first
 */
public record ScanPosition(long table, List<Part> key) {

    /** Before the first record. */
    public static final ScanPosition START = before(0);

    /**
     * A value of the key.
     *
     * @param value {@link Long}, {@link Double} or {@code byte[]}
     * @param isText whether the bytes are text: text with invalid encoding would be changed by a {@link String}, and
     *     the scan would loop
     */
    public record Part(Object value, boolean isText) {}

    public ScanPosition {
        key = List.copyOf(key);
    }

    public static ScanPosition before(long table) {
        return new ScanPosition(table, List.of());
    }
}
