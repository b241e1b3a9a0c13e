package dev.corrosion.node.snapshot;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.SlicedIo;
import dev.corrosion.node.runtime.StreamedResponse;
import dev.corrosion.protocol.Zlib;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SnapshotChunk;
import dev.corrosion.protocol.sync.SnapshotHeader;
import dev.corrosion.protocol.sync.SnapshotPending;
import dev.corrosion.protocol.sync.SnapshotRequest;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends a snapshot from the position that the peer has reached, or the reply that it is still being created. */
public final class SnapshotSource implements StreamedResponse.Source {

    /** Maximum size of a frame before compression. */
    public static final int CHUNK_BYTES = 512 << 10;

    private final SnapshotFiles files;
    private final SnapshotRequest request;
    private final int chunkBytes;
    private SnapshotFiles.@Nullable Copy copy;
    private long offset;
    private boolean begun;
    private @Nullable Message ahead;

    public SnapshotSource(SnapshotFiles files, SnapshotRequest request, int chunkBytes) {
        this.files = files;
        this.request = request;
        this.chunkBytes = chunkBytes;
    }

    @Override
    public @Nullable List<Message> next() {
        if (!begun) {
            begun = true;
            return List.of(begin());
        }
        readAhead();
        Message next = ahead;
        ahead = null;
        return next == null ? null : List.of(next);
    }

    @Override
    public void readAhead() {
        SnapshotFiles.Copy file = copy;
        if (ahead == null && file != null && offset < file.bytes) {
            ahead = chunk(file);
        }
    }

    private Message begin() {
        SnapshotFiles.Copy taken = files.take(request.checksum());
        if (taken == null) {
            return new SnapshotPending();
        }
        copy = taken;
        boolean goesOn = taken.checksum.equals(request.checksum()) && request.offset() <= taken.bytes;
        offset = goesOn ? request.offset() : 0;
        return new SnapshotHeader(taken.checksum, taken.bytes, offset);
    }

    private Message chunk(SnapshotFiles.Copy file) {
        int length = (int) Math.min(chunkBytes, file.bytes - offset);
        byte[] bytes = new byte[length];
        try (FileChannel channel = FileChannel.open(file.file)) {
            SlicedIo.input(channel.position(offset)).readNBytes(bytes, 0, length);
        } catch (IOException e) {
            throw new CorrosionException("failed to read the snapshot: " + e, e);
        }
        offset += length;
        return new SnapshotChunk(length, Zlib.deflate(bytes));
    }

    @Override
    public void close() {
        SnapshotFiles.Copy taken = copy;
        if (taken != null) {
            files.release(taken);
        }
    }
}
