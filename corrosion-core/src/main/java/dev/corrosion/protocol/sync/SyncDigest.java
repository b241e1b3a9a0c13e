package dev.corrosion.protocol.sync;

import dev.corrosion.ledger.Fingerprint;

/**
 * First request of anti-entropy, which compares the whole ledgers. Answered by {@link SyncEqual} or {@link
 * SyncBuckets}.
 *
 * @param holds fingerprint of the sender's ledger
 * @param horizon fingerprint of the sender's horizon
 */
public record SyncDigest(Fingerprint holds, Fingerprint horizon) implements SyncMessage {}
