package dev.corrosion.protocol.sync;

import dev.corrosion.crdt.compare.KeyRange;
import dev.corrosion.ledger.Fingerprint;
import java.util.List;

/**
 * Request that compares ranges of rows by their sums. Answered by {@link VerifyFound}, or not at all if the horizons
 * differ.
 *
 * @param horizon fingerprint of the sender's horizon
 */
public record VerifyRanges(Fingerprint horizon, List<Range> ranges) implements VerifyMessage {

    /** A range with the number of its rows and their sum. */
    public record Range(TableScope scope, KeyRange keys, long rows, Fingerprint sum) {}

    public VerifyRanges {
        VerifyMessage.requireBounded(ranges.size());
        ranges = List.copyOf(ranges);
    }
}
