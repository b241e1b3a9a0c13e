package dev.corrosion.protocol.sync;

/**
 * First answer to a {@link SnapshotRequest} if a snapshot is available. The snapshot follows in {@link SnapshotChunk}s.
 *
 * @param sha256 checksum of the whole snapshot: its SHA-256 in hexadecimal, or its CRC for a node that
 *     {@linkplain dev.corrosion.feature.Feature#SNAPSHOT_CRC understands that}
 * @param bytes size of the whole snapshot
 * @param offset position at which the first chunk begins
 */
public record SnapshotHeader(String sha256, long bytes, long offset) implements SyncMessage {}
