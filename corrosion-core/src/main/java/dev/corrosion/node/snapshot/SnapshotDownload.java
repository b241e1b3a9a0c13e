package dev.corrosion.node.snapshot;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.SlicedIo;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.Zlib;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SnapshotChunk;
import dev.corrosion.protocol.sync.SnapshotHeader;
import dev.corrosion.protocol.sync.SnapshotRequest;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Partial download of a snapshot. Received bytes are kept in a file, so that a transfer can resume. One thread at a
 * time.
 */
final class SnapshotDownload {

    private static final String SUFFIX = ".incoming";

    private final Path file;
    private String checksum = "";
    private volatile long bytes;
    private volatile long received;

    SnapshotDownload(Path database) {
        this.file = database.resolveSibling(database.getFileName() + SUFFIX);
    }

    Path file() {
        return file;
    }

    /** Returns the number of received bytes, out of {@link #bytes} if that is known. */
    long received() {
        return received;
    }

    /** Describes how far the transfer is. Any thread. */
    String progress() {
        long total = bytes;
        long done = received;
        if (total == 0) {
            return "it is waiting for a member to create a snapshot";
        }
        String snapshot = "a snapshot of " + Math.max(1, total >> 20) + " MiB";
        return done < total
                ? "it has received " + done * 100 / total + " % of " + snapshot
                : "it is installing " + snapshot;
    }

    SnapshotRequest request() {
        return new SnapshotRequest(checksum, received);
    }

    /** Returns whether all bytes have been received; {@link #verify} checks them. */
    boolean isComplete() {
        return !checksum.isEmpty() && received == bytes;
    }

    /** Handles the next message of the response. */
    void take(Message message) {
        try {
            if (message instanceof SnapshotHeader header) {
                begin(header);
            } else if (message instanceof SnapshotChunk chunk) {
                append(chunk);
            } else {
                throw new ProtocolException(
                        "not part of a snapshot: " + message.getClass().getSimpleName());
            }
        } catch (IOException e) {
            throw new CorrosionException("failed to write the snapshot to " + file + ": " + e, e);
        }
    }

    private void begin(SnapshotHeader header) throws IOException {
        boolean goesOn = header.checksum().equals(checksum) && header.offset() == received;
        if (!goesOn) {
            if (header.offset() != 0) {
                throw new ProtocolException("a snapshot that begins at " + header.offset());
            }
            discard();
        }
        checksum = header.checksum();
        bytes = header.bytes();
    }

    private void append(SnapshotChunk chunk) throws IOException {
        long end = received + chunk.bytes();
        if (checksum.isEmpty() || end > bytes) {
            throw new ProtocolException("received more bytes of a snapshot than announced");
        }
        byte[] inflated = Zlib.inflate(chunk.deflated(), chunk.bytes());
        try (FileChannel channel = FileMode.openPrivate(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            SlicedIo.output(channel.position(received)).write(inflated);
        }
        received = end;
    }

    /** Checks the hash. Deletes the file and throws if it does not match. */
    void verify() throws IOException {
        String found = SnapshotChecksum.of(file);
        String announced = checksum;
        if (!found.equals(announced)) {
            discard();
            throw new ProtocolException("the snapshot has the hash " + found + ", not " + announced);
        }
    }

    /** Deletes the file. */
    void discard() throws IOException {
        Files.deleteIfExists(file);
        reset();
    }

    /** Forgets what has been received. */
    void reset() {
        checksum = "";
        bytes = 0;
        received = 0;
    }
}
