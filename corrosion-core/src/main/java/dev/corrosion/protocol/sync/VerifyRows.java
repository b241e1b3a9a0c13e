package dev.corrosion.protocol.sync;

import dev.corrosion.crdt.RowKey;
import dev.corrosion.ledger.Fingerprint;
import java.util.List;

/**
 * Request for the full state of rows. Answered by {@link VerifyStates}, which may omit the last rows, or not at all if
 * the horizons or schemas differ.
 *
 * @param horizon fingerprint of the sender's horizon
 */
public record VerifyRows(Fingerprint horizon, TableScope scope, List<RowKey> keys) implements VerifyMessage {

    public VerifyRows {
        VerifyMessage.requireBounded(keys.size());
        keys = List.copyOf(keys);
    }
}
