package dev.corrosion.crdt.compare;

import dev.corrosion.crdt.RowKey;
import dev.corrosion.ledger.Fingerprint;
import java.util.List;

/**
 * First rows of a range.
 *
 * @param rows rows in key order
 * @param read position up to which the range was read; {@link KeyRange#upTo} if complete
 * @param whole whether the range was read completely
 * @param bytes number of bytes read
 */
public record RowPage(List<RowDigest> rows, RowKey read, boolean whole, long bytes) {

    public RowPage {
        rows = List.copyOf(rows);
    }

    public Fingerprint sum() {
        return sum(rows);
    }

    /** Returns the combined fingerprint of all rows, independent of their order. */
    public static Fingerprint sum(List<RowDigest> rows) {
        return rows.stream().map(RowDigest::fingerprint).reduce(Fingerprint.NONE, Fingerprint::plus);
    }
}
