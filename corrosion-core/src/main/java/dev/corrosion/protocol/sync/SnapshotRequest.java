package dev.corrosion.protocol.sync;

/**
 * Request for a copy of the receiver's database. Answered by a {@link SnapshotHeader} and {@link SnapshotChunk}s, or by
 * {@link SnapshotPending}.
 *
 * @param checksum from the {@link SnapshotHeader} of which the sender already has a part; empty if it has none
 * @param offset size of that part in bytes
 */
public record SnapshotRequest(String checksum, long offset) implements SyncMessage {}
