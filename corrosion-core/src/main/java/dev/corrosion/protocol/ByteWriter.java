package dev.corrosion.protocol;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payload;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the primitives of the wire format into a growing array. Not thread-safe. */
final class ByteWriter {

    private byte[] bytes;
    private int size;
    private @Nullable Feature required;
    private final Map<Feature, byte[]> fields = new LinkedHashMap<>();

    ByteWriter(int capacity) {
        bytes = new byte[capacity];
    }

    /** Returns the message without added fields. */
    byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    /** Returns the message with its added fields, which are omitted for peers that do not understand them. */
    Payload toPayload() {
        return new EncodedMessage(required, toBytes(), fields);
    }

    /** Writes the type of the message. */
    void type(MessageType type) {
        u8(type.number);
        required = type.feature;
    }

    /**
     * Adds a field that only peers with this feature get. A message has at most one field for each feature; the field may
     * hold several values.
     *
     * @param value writes the value
     */
    void field(Feature feature, Consumer<ByteWriter> value) {
        ByteWriter out = new ByteWriter(64);
        value.accept(out);
        fields.put(feature, out.toBytes());
    }

    int size() {
        return size;
    }

    void u8(int value) {
        ensure(1);
        bytes[size++] = (byte) value;
    }

    void bool(boolean value) {
        u8(value ? 1 : 0);
    }

    /** Writes the value as unsigned LEB128. Negative numbers take ten bytes. */
    void varint(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            u8((int) (rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        u8((int) rest);
    }

    /** Writes a number that may be negative, with ZigZag encoding. */
    void signed(long value) {
        varint((value << 1) ^ (value >> 63));
    }

    void fixed64(long value) {
        ensure(8);
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[size++] = (byte) (value >>> shift);
        }
    }

    void raw(byte[] value) {
        raw(value, 0);
    }

    /** Writes the bytes from an offset to the end. */
    void raw(byte[] value, int from) {
        int length = value.length - from;
        ensure(length);
        System.arraycopy(value, from, bytes, size, length);
        size += length;
    }

    void blob(byte[] value) {
        varint(value.length);
        raw(value);
    }

    void text(String value) {
        blob(value.getBytes(StandardCharsets.UTF_8));
    }

    void actor(ActorId actor) {
        fixed64(actor.value().getMostSignificantBits());
        fixed64(actor.value().getLeastSignificantBits());
    }

    void address(InetSocketAddress address) {
        if (address.getAddress() == null) {
            throw new IllegalArgumentException("unresolved address " + address);
        }
        blob(address.getAddress().getAddress());
        varint(address.getPort());
    }

    /** Writes the number of elements, and then lets the caller write each. */
    <T> void list(Collection<T> elements, Consumer<T> each) {
        varint(elements.size());
        elements.forEach(each);
    }

    <K, V> void map(Map<K, V> entries, BiConsumer<K, V> each) {
        varint(entries.size());
        entries.forEach(each);
    }

    private void ensure(int more) {
        if (size + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(size + more, bytes.length * 2));
        }
    }
}
