package dev.corrosion.protocol.sync;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.RowState;
import dev.corrosion.ledger.ActorVersions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Answer to {@link VerifyRows} or {@link VerifyRepair}: the state of rows at the sender.
 *
 * @param holds versions that the sender had applied when it read the rows
 * @param rows rows in the requested order; at least the first
 */
public record VerifyStates(Map<ActorId, ActorVersions> holds, List<RowState> rows) implements VerifyMessage {

    public VerifyStates {
        VerifyMessage.requireBounded(rows.size());
        holds = Collections.unmodifiableMap(new TreeMap<>(holds));
        rows = List.copyOf(rows);
    }
}
