package dev.corrosion.protocol;

import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payload;
import dev.corrosion.protocol.message.Message;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Messages of a hypothetical later release, which has added a message and a field for one feature. */
public final class NewerMessages {

    /** The added feature. */
    public static final Feature NEW_FEATURE = new Feature(60_000);

    /** All features of that release. */
    public static final Set<Feature> FEATURES =
            Stream.concat(Feature.SUPPORTED.stream(), Stream.of(NEW_FEATURE)).collect(Collectors.toUnmodifiableSet());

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

    /** Reads the field as the later release does; null if there is none. */
    public static @Nullable String field(byte[] message) {
        ByteReader field = fields(message).field(NEW_FEATURE);
        return field == null ? null : field.text();
    }

    /** Returns the features that a receiver needs to understand all of a message. */
    public static Set<Feature> neededFor(byte[] message) {
        Set<Feature> needed = new HashSet<>(fields(message).features());
        MessageType type = MessageType.of(message[1]);
        Optional.ofNullable(type == null ? NEW_FEATURE : type.feature).ifPresent(needed::add);
        return needed;
    }

    private static ByteReader fields(byte[] message) {
        ByteReader in = new ByteReader(message);
        in.u8();
        return (in.u8() & EncodedMessage.WITH_FIELDS) == 0 ? in : in.withFields();
    }
}
