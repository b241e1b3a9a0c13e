package dev.corrosion.protocol;

import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.broadcast.Changes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Changes that are compressed when the first peer needs them. Thread-safe. */
final class CompressedChanges implements Payload {

    /** Estimated size below which changes fit about one packet, so that compression would only cost time. */
    private static final int MIN_BYTES = 2 << 10;

    /** Limit of what a message inflates to. Only a single large value exceeds it, and is sent as it is. */
    static final int MAX_INFLATED_BYTES = 4 << 20;

    private final Changes changes;
    private @Nullable Payload compressed;

    CompressedChanges(Changes changes) {
        this.changes = changes;
    }

    static boolean suits(Changes changes) {
        long bytes = changes.estimatedBytes();
        return bytes >= MIN_BYTES && bytes <= MAX_INFLATED_BYTES;
    }

    @Override
    public byte[] complete() {
        return compressed().complete();
    }

    @Override
    public byte @Nullable [] encodedFor(Software peer) {
        return compressed().encodedFor(peer);
    }

    private synchronized Payload compressed() {
        if (compressed == null) {
            compressed = compress();
        }
        return compressed;
    }

    private Payload compress() {
        byte[][] sections = ChangeCodec.writeSections(changes.parts());
        int size = Arrays.stream(sections).mapToInt(section -> section.length).sum();
        byte[] deflated = Zlib.deflate(sections);
        if (size > MAX_INFLATED_BYTES || deflated.length > size - size / 8) {
            return Wire.uncompressed(changes);
        }
        ByteWriter out = new ByteWriter(deflated.length + 16);
        out.u8(Wire.VERSION);
        out.type(MessageType.COMPRESSED_CHANGES);
        out.varint(size);
        out.blob(deflated);
        ChangeCodec.writeKeyTick(out, changes.keyTick());
        return out.toPayload();
    }

    static Changes read(ByteReader in) {
        long size = in.number();
        if (size > MAX_INFLATED_BYTES) {
            throw new ProtocolException(
                    "changes that inflate to " + size + " bytes, but at most " + MAX_INFLATED_BYTES + " are allowed");
        }
        ByteReader sections = new ByteReader(Zlib.inflate(in.blob(), (int) size));
        return new Changes(ChangeCodec.readSections(sections), ChangeCodec.readKeyTick(in));
    }
}
