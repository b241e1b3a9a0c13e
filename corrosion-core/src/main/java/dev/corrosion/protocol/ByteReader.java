package dev.corrosion.protocol;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Feature;
import dev.corrosion.sql.UnicodeText;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link ByteWriter} writes. Checks every length against the remaining bytes before memory is allocated for
 * it.
 */
final class ByteReader {

    /** Maximum of a version, sequence number or incarnation, far below the overflow. */
    static final long MAX_NUMBER = 1L << 60;

    /** What Java decodes invalid UTF-8 to. */
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private final ByteBuffer buffer;
    private final Map<Feature, ByteReader> fields;

    ByteReader(byte[] bytes) {
        this(ByteBuffer.wrap(bytes), Map.of());
    }

    private ByteReader(ByteBuffer buffer, Map<Feature, ByteReader> fields) {
        this.buffer = buffer;
        this.fields = fields;
    }

    /** Returns a reader of a message with added fields, which extends to the end of the buffer. */
    ByteReader withFields() {
        ByteBuffer message = slice();
        Map<Feature, ByteReader> added = new HashMap<>();
        while (buffer.hasRemaining()) {
            long number = varint();
            if (number < 1 || number > Feature.MAX_NUMBER) {
                throw new ProtocolException("invalid feature number " + Long.toUnsignedString(number));
            }
            if (added.put(new Feature((int) number), new ByteReader(slice(), Map.of())) != null) {
                throw new ProtocolException("two fields for feature " + number);
            }
        }
        return new ByteReader(message, added);
    }

    private ByteBuffer slice() {
        int length = count(1);
        ByteBuffer slice = buffer.slice(buffer.position(), length);
        buffer.position(buffer.position() + length);
        return slice;
    }

    /** Returns the field that a feature adds to this message; null if it was not sent. */
    @Nullable ByteReader field(Feature feature) {
        return fields.get(feature);
    }

    /** Returns the features that have a field in this message. */
    Set<Feature> features() {
        return fields.keySet();
    }

    int u8() {
        require(1);
        return buffer.get() & 0xff;
    }

    boolean bool() {
        int value = u8();
        if (value > 1) {
            throw new ProtocolException("invalid boolean " + value);
        }
        return value == 1;
    }

    long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = u8();
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new ProtocolException("a number is longer than ten bytes");
    }

    /**
     * Reads a version, sequence number or incarnation from 0 to {@link #MAX_NUMBER}, so that adding one cannot
     * overflow.
     */
    long number() {
        return numberAfter(0);
    }

    /** Reads a {@link #number} that is written as its difference to another one. */
    long numberAfter(long base) {
        long value = base + varint();
        if (value < 0 || value > MAX_NUMBER) {
            throw new ProtocolException("number out of bounds: " + Long.toUnsignedString(value));
        }
        return value;
    }

    long signed() {
        long value = varint();
        return (value >>> 1) ^ -(value & 1);
    }

    long fixed64() {
        require(8);
        return buffer.getLong();
    }

    /** Reads the number of elements that follow, each of which takes at least {@code minBytes}. */
    int count(int minBytes) {
        long count = varint();
        if (count < 0 || count > buffer.remaining() / minBytes) {
            throw new ProtocolException(
                    "invalid count or length " + count + ", only " + buffer.remaining() + " bytes remain");
        }
        return (int) count;
    }

    /** Reads a {@link #count} and that many elements. */
    <T> List<T> list(int minBytes, Supplier<T> next) {
        return repeat(count(minBytes), next);
    }

    /** Reads elements whose {@link #count} the caller has read, to check it against a limit of its own. */
    <T> List<T> repeat(int count, Supplier<T> next) {
        List<T> elements = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            elements.add(next.get());
        }
        return elements;
    }

    /** Reads a {@link #count} and that many entries. */
    <K, V> Map<K, V> map(int minBytes, Supplier<K> key, Supplier<V> value) {
        Map<K, V> entries = new HashMap<>();
        for (int i = count(minBytes); i > 0; i--) {
            entries.put(key.get(), value.get());
        }
        return entries;
    }

    byte[] blob() {
        byte[] value = new byte[count(1)];
        buffer.get(value);
        return value;
    }

    String text() {
        byte[] bytes = blob();
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0 && !UnicodeText.isValid(bytes)) {
            throw new ProtocolException("a text is not valid UTF-8");
        }
        return text;
    }

    ActorId actor() {
        return new ActorId(new UUID(fixed64(), fixed64()));
    }

    InetSocketAddress address() {
        byte[] host = blob();
        long port = varint();
        if (port < 1 || port > 0xffff) {
            throw new ProtocolException("invalid port " + port);
        }
        try {
            return new InetSocketAddress(InetAddress.getByAddress(host), (int) port);
        } catch (UnknownHostException e) {
            throw new ProtocolException("invalid address with " + host.length + " bytes", e);
        }
    }

    void end() {
        if (buffer.hasRemaining()) {
            throw new ProtocolException(buffer.remaining() + " unexpected bytes at the end");
        }
    }

    private void require(int bytes) {
        if (buffer.remaining() < bytes) {
            throw new ProtocolException("truncated: expected " + bytes + " more bytes, found " + buffer.remaining());
        }
    }
}
