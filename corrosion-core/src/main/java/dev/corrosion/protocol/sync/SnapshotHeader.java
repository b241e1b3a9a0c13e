package dev.corrosion.protocol.sync;

/**
 * First answer to a {@link SnapshotRequest} if a snapshot is available. The snapshot follows in {@link SnapshotChunk}s.
 *
 * @param checksum checksum of the whole snapshot
 * @param bytes size of the whole snapshot
 * @param offset position at which the first chunk begins
 */
public record SnapshotHeader(String checksum, long bytes, long offset) implements SyncMessage {}
