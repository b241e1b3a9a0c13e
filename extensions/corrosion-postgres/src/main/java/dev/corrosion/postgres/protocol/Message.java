package dev.corrosion.postgres.protocol;

import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.TextCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A message of the client, read from front to back. Valid until the next one is requested from its {@link MessageReader}. */
public final class Message {

    private static final int BYTE = 0xff;

    private byte[] bytes = {};
    private char type;
    private int at;
    private int end;

    /** Creates a message without a type, such as the first one of a connection. */
    public static Message of(byte[] body) {
        Message message = new Message();
        message.reset('\0', body, 0, body.length);
        return message;
    }

    void reset(char messageType, byte[] buffer, int from, int to) {
        type = messageType;
        bytes = buffer;
        at = from;
        end = to;
    }

    public char type() {
        return type;
    }

    /** Returns the number of bytes that have not been read. */
    public int remaining() {
        return end - at;
    }

    public int readByte() {
        require(1);
        return bytes[at++] & BYTE;
    }

    /** Reads an unsigned number of two bytes. */
    public int readShort() {
        return (readByte() << Byte.SIZE) | readByte();
    }

    public int readInt() {
        return (readShort() << Short.SIZE) | readShort();
    }

    /** Reads a text that ends with a zero. */
    public String readString() {
        int from = at;
        int zero = at;
        while (zero < end && bytes[zero] != 0) {
            zero++;
        }
        if (zero == end) {
            throw invalid("a text has no end");
        }
        at = zero + 1;
        return text(from, zero - from);
    }

    /** Reads a number of bytes. */
    public byte[] readBytes(int count) {
        require(count);
        at += count;
        return Arrays.copyOfRange(bytes, at - count, at);
    }

    /** Reads a value after its length; null if the length is -1. */
    public byte @Nullable [] readValue() {
        int length = readInt();
        return length == -1 ? null : readBytes(length);
    }

    /** Requires that everything has been read. */
    public void requireEnd() {
        if (at != end) {
            throw invalid(remaining() + " bytes are left over");
        }
    }

    private void require(int count) {
        if (count < 0 || count > end - at) {
            throw invalid("it is too short");
        }
    }

    private String text(int from, int length) {
        for (int i = from; i < from + length; i++) {
            if (bytes[i] < 0) {
                return TextCodec.decode(ByteBuffer.wrap(bytes, from, length));
            }
        }
        return new String(bytes, from, length, StandardCharsets.ISO_8859_1);
    }

    private PgException invalid(String why) {
        return new PgException("08P01", "invalid message" + (type == 0 ? "" : " of type " + type) + ": " + why);
    }
}
