package dev.corrosion.protocol.sync;

import dev.corrosion.protocol.message.Message;

/** Messages of anti-entropy, which find and fetch missing versions. */
public sealed interface SyncMessage extends Message
        permits SyncDigest,
                SyncEqual,
                SyncBuckets,
                SyncRequest,
                HorizonMismatch,
                SyncHolds,
                SyncFetch,
                RowsIncomplete,
                RowsConfirmed,
                SnapshotRequest,
                SnapshotHeader,
                SnapshotPending,
                SnapshotChunk,
                VerifyMessage {}
