package dev.corrosion.protocol;

import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payload;
import dev.corrosion.protocol.message.Message;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Messages of a hypothetical later version, which has added a message and a field for one feature. */
public final class NewerMessages {

    /** The added feature. */
    public static final Feature NEW_FEATURE = new Feature(60_000);

    private static final int NEW_TYPE = 100;

    private NewerMessages() {}

    /** Returns a message of the added type. */
    public static Payload message(String text) {
        ByteWriter out = new ByteWriter(16);
        out.u8(Wire.VERSION);
        out.u8(NEW_TYPE);
        out.text(text);
        return new EncodedMessage(NEW_FEATURE, out.toBytes(), Map.of());
    }

    /** Returns an existing message with the added field. */
    public static Payload withField(Message message, String text) {
        ByteWriter field = new ByteWriter(16);
        field.text(text);
        return new EncodedMessage(null, Wire.encode(message), Map.of(NEW_FEATURE, field.toBytes()));
    }

    /** Reads the field as the later version does; null if there is none. */
    public static @Nullable String field(byte[] message) {
        ByteReader in = new ByteReader(message);
        in.u8();
        ByteReader field = (in.u8() & EncodedMessage.WITH_FIELDS) == 0
                ? null
                : in.withFields().field(NEW_FEATURE);
        return field == null ? null : field.text();
    }
}
