package dev.corrosion.protocol.sync;

/**
 * Answer to a {@link SyncDigest} if the ledgers are equal.
 *
 * @param consistent see {@link SyncHolds}
 * @param phase see {@link SyncHolds}
 * @param confirmed see {@link SyncHolds}
 * @param quorum see {@link SyncHolds}
 */
public record SyncEqual(boolean consistent, SyncPhase phase, SyncPhase confirmed, QuorumView quorum)
        implements SyncMessage {

    public SyncEqual() {
        this(true, SyncPhase.COMPLETE, SyncPhase.COMPLETE, QuorumView.COMPLETE);
    }
}
