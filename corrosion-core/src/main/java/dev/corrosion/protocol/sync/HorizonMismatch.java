package dev.corrosion.protocol.sync;

import dev.corrosion.ledger.Horizon;

/**
 * Answer to a {@link SyncRequest} with another horizon. It comes without changes, since one of the two nodes may have
 * missed a deletion.
 *
 * @param horizon the sender's horizon
 * @param behind whether the sender may have missed a deletion, judged by the horizon in the request
 */
public record HorizonMismatch(Horizon horizon, boolean behind) implements SyncMessage {}
