package dev.corrosion.protocol.sync;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.RowState;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Fingerprint;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Request to compare and correct rows that differ although no missing version explains it. The receiver applies what it
 * is missing and answers with its new {@link VerifyStates}, or not at all if the horizons or schemas differ.
 *
 * @param horizon fingerprint of the sender's horizon
 * @param holds versions that the sender had applied when it read the rows
 */
public record VerifyRepair(
        Fingerprint horizon, TableScope scope, Map<ActorId, ActorVersions> holds, List<RowState> rows)
        implements VerifyMessage {

    public VerifyRepair {
        VerifyMessage.requireBounded(rows.size());
        holds = Collections.unmodifiableMap(new TreeMap<>(holds));
        rows = List.copyOf(rows);
    }
}
