package dev.corrosion.protocol;

import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An encoded message whose added fields can be omitted. Without them it consists of format version, type and original
 * fields. With them {@link #WITH_FIELDS} is set in the type, the length of the original fields precedes them, and each
 * added field follows as feature number, length and bytes.
 */
final class EncodedMessage implements Payload {

    /** Bit set in the type of a message that has added fields. */
    static final int WITH_FIELDS = 0x80;

    private static final int HEADER_BYTES = 2;

    private final @Nullable Feature required;
    private final byte[] plain;
    private final Map<Feature, byte[]> fields;
    private final byte[] complete;

    /**
     * @param required feature that a peer must understand to receive the message; null if every peer understands it
     * @param plain the message without added fields
     * @param fields added fields by feature
     */
    EncodedMessage(@Nullable Feature required, byte[] plain, Map<Feature, byte[]> fields) {
        this.required = required;
        this.plain = plain;
        this.fields = fields;
        this.complete = with(fields);
    }

    @Override
    public byte[] complete() {
        return complete;
    }

    @Override
    public byte @Nullable [] encodedFor(Software peer) {
        if (required != null && !peer.understands(required)) {
            return null;
        }
        if (peer.features().containsAll(fields.keySet())) {
            return complete;
        }
        Map<Feature, byte[]> understood = new LinkedHashMap<>(fields);
        understood.keySet().retainAll(peer.features());
        return with(understood);
    }

    private byte[] with(Map<Feature, byte[]> added) {
        if (added.isEmpty()) {
            return plain;
        }
        ByteWriter out = new ByteWriter(plain.length + 64);
        out.u8(plain[0]);
        out.u8(plain[1] | WITH_FIELDS);
        out.varint(plain.length - HEADER_BYTES);
        out.raw(plain, HEADER_BYTES);
        added.forEach((feature, value) -> {
            out.varint(feature.number());
            out.blob(value);
        });
        return out.toBytes();
    }
}
