package dev.corrosion.protocol;

/**
 * Answer to a {@link SyncDigest} if the ledgers are equal.
 *
 * @param consistent see {@link SyncHolds}
 */
public record SyncEqual(boolean consistent) implements SyncMessage {

    public SyncEqual() {
        this(true);
    }
}
