package dev.corrosion.postgres.protocol;

import dev.corrosion.memory.HeapFullException;
import dev.corrosion.memory.HeapMeter;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Splits a stream into messages, which have a type, a length and a body. Its buffer is as large as the largest recent message. */
public final class MessageReader {

    private static final int INITIAL = 8 << 10;

    /** Buffers up to this size are kept after a large message. */
    private static final int KEPT = 128 << 10;

    /** Bytes of type and length. */
    private static final int HEADER = 5;

    private static final int BYTE = 0xff;

    /** Memory for handling a message, as a multiple of its length. */
    private static final int HANDLING = 7;

    private final HeapMeter meter = new HeapMeter();
    private final InputStream in;
    private final Message message = new Message();
    private int maxLength;
    private byte[] buffer = new byte[INITIAL];
    private int from;
    private int to;

    /** @param maxLength maximum length of a message in bytes */
    public MessageReader(InputStream in, int maxLength) {
        this.in = in;
        this.maxLength = maxLength;
    }

    public void setMaxLength(int bytes) {
        maxLength = bytes;
    }

    /**
     * Waits for the next message.
     *
     * @return null if the stream has ended
     * @throws FatalException if the message is too long
     * @throws EOFException if the stream ended within a message
     */
    public @Nullable Message next() throws IOException {
        release();
        if (from == to) {
            from = 0;
            to = 0;
            if (buffer.length > KEPT) {
                buffer = new byte[INITIAL];
                message.reset(' ', buffer, 0, 0);
            }
            if (!fill(1)) {
                return null;
            }
        }
        require(HEADER);
        int length = length();
        reserve(length);
        require(1 + length);
        int start = from;
        from += 1 + length;
        message.reset((char) (buffer[start] & BYTE), buffer, start + HEADER, from);
        return message;
    }

    private void reserve(int length) throws IOException {
        try {
            meter.reserve(length > INITIAL ? (long) HANDLING * length : 0);
        } catch (HeapFullException e) {
            in.skipNBytes(1L + length - (to - from)); // clients read the error only after they have sent all
            throw new FatalException("53200", String.valueOf(e.getMessage()));
        }
    }

    /** Releases the memory that is reserved for the last message. */
    public void release() {
        meter.close();
    }

    /** Whether {@link #next} would return at once. */
    public boolean hasNext() {
        return to - from >= HEADER && to - from >= 1 + length();
    }

    /** Returns the length of the message in the buffer, which counts itself but not the type. */
    private int length() {
        int length = 0;
        for (int i = 1; i < HEADER; i++) {
            length = (length << Byte.SIZE) | (buffer[from + i] & BYTE);
        }
        if (length < HEADER - 1) {
            throw new FatalException("08P01", "invalid length of a message: " + length);
        }
        if (length > maxLength) {
            throw new FatalException(
                    "54000", "a message of " + length + " bytes exceeds the limit of " + maxLength + " bytes");
        }
        return length;
    }

    private void require(int count) throws IOException {
        if (!fill(count)) {
            throw new EOFException("the connection was closed within a message");
        }
    }

    /** Reads until the buffer has a number of bytes. Returns false if the stream ends before. */
    private boolean fill(int count) throws IOException {
        if (buffer.length - from < count) {
            byte[] larger = buffer.length < count ? new byte[Math.max(count, 2 * buffer.length)] : buffer;
            System.arraycopy(buffer, from, larger, 0, to - from);
            buffer = larger;
            to -= from;
            from = 0;
        }
        while (to - from < count) {
            int read = in.read(buffer, to, buffer.length - to);
            if (read < 0) {
                return false;
            }
            to += read;
        }
        return true;
    }
}
