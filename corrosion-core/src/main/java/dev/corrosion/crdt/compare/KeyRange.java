package dev.corrosion.crdt.compare;

import dev.corrosion.crdt.RowKey;

/**
 * Range of rows in key order, which is the order of SQLite and the same on all nodes (rules D1 and D3).
 *
 * @param after exclusive lower bound
 * @param upTo inclusive upper bound
 */
public record KeyRange(RowKey after, RowKey upTo) {

    public static final KeyRange ALL = new KeyRange(RowKey.NONE, RowKey.NONE);
}
