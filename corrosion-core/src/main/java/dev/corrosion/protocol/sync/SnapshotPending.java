package dev.corrosion.protocol.sync;

/** Answer to a {@link SnapshotRequest} while the snapshot is being created. The requester asks again later. */
public record SnapshotPending() implements SyncMessage {}
