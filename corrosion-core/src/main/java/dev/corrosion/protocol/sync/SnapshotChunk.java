package dev.corrosion.protocol.sync;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Next part of a snapshot.
 *
 * @param bytes size of the uncompressed part
 * @param deflated the part, compressed independently of the others (RFC 1950)
 */
@SuppressWarnings("ArrayRecordComponent") // compared by content below
public record SnapshotChunk(int bytes, byte[] deflated) implements SyncMessage {

    /** Maximum size of a part. */
    public static final int MAX_BYTES = 1 << 20;

    public SnapshotChunk {
        if (bytes < 1 || bytes > MAX_BYTES) {
            throw new IllegalArgumentException("invalid chunk size " + bytes + ", must be from 1 to " + MAX_BYTES);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SnapshotChunk chunk && bytes == chunk.bytes && Arrays.equals(deflated, chunk.deflated);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(deflated);
    }
}
