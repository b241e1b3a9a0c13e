package dev.corrosion.crdt.compare;

import dev.corrosion.crdt.RowKey;
import dev.corrosion.ledger.Fingerprint;

/** Key and fingerprint of a row, for comparisons. */
public record RowDigest(RowKey key, Fingerprint fingerprint) {}
