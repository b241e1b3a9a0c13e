package dev.corrosion.postgres.protocol;

import dev.corrosion.postgres.type.PgBuffer;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Encodes messages into one buffer, which is sent when it is full or flushed. The body of a message is written to the buffer between
 * {@link #begin} and {@link #end}. Not thread-safe.
 */
public final class MessageWriter {

    /** Size from which the buffer is sent. */
    private static final int FULL = 64 << 10;

    /** Size from which a buffer is not kept. */
    private static final int LARGE = 4 * FULL;

    private final OutputStream out;
    private PgBuffer buffer = new PgBuffer();

    /** Position of the type of the unfinished message. */
    private int start;

    public MessageWriter(OutputStream out) {
        this.out = out;
    }

    /** Begins a message and returns the buffer for its body. */
    public PgBuffer begin(char type) {
        start = buffer.size();
        return buffer.writeByte(type).writeInt(0);
    }

    /** Completes the message, and sends the buffer if it is full. */
    public void end() throws IOException {
        buffer.setInt(start + 1, buffer.size() - start - 1);
        start = buffer.size();
        if (start >= FULL) {
            send();
        }
    }

    /** Writes a message without a body. */
    public void write(char type) throws IOException {
        begin(type);
        end();
    }

    /** Writes a message whose body is one text. */
    public void write(char type, String text) throws IOException {
        string(begin(type), text);
        end();
    }

    /** Removes what was written since {@link #begin}. */
    public void discard() {
        buffer.truncate(start);
    }

    /** Writes a text and the zero at its end. Zeros in the text are left out. */
    public static PgBuffer string(PgBuffer body, String text) {
        return body.writeText(text.indexOf('\0') < 0 ? text : text.replace("\0", ""))
                .writeByte(0);
    }

    public void flush() throws IOException {
        if (buffer.size() > 0) {
            send();
        }
        out.flush();
    }

    private void send() throws IOException {
        PgBuffer full = buffer;
        int size = full.size();
        if (full.array().length > LARGE) {
            buffer = new PgBuffer();
        }
        full.truncate(0);
        start = 0;
        out.write(full.array(), 0, size);
    }
}
