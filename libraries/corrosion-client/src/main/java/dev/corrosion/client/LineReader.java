package dev.corrosion.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Reads lines of any length. A read timeout loses nothing: the next call continues. */
final class LineReader {

    private static final int INITIAL_BYTES = 8 << 10;

    /** Size from which on the buffer shrinks again after a long line. */
    private static final int LARGE_BYTES = 1 << 20;

    private final InputStream in;
    private byte[] buffer = new byte[INITIAL_BYTES];
    private int start;
    private int scanned;
    private int end;

    LineReader(InputStream in) {
        this.in = in;
    }

    /**
     * Receives a line.
     *
     * @param <E> exception of the receiver
     */
    interface Line<E extends Exception> {
        void accept(byte[] bytes, int offset, int length) throws E;
    }

    /**
     * Reads the next line and passes it on without its line end.
     *
     * @throws EOFException at the end of the stream
     */
    <E extends Exception> void next(Line<E> receiver) throws IOException, E {
        while (true) {
            while (scanned < end) {
                if (buffer[scanned++] == '\n') {
                    int from = start;
                    start = scanned;
                    receiver.accept(buffer, from, scanned - 1 - from);
                    return;
                }
            }
            fill();
        }
    }

    private void fill() throws IOException {
        int length = end - start;
        if (start > 0) {
            byte[] target = length < INITIAL_BYTES && buffer.length > LARGE_BYTES ? new byte[INITIAL_BYTES] : buffer;
            System.arraycopy(buffer, start, target, 0, length);
            buffer = target;
            start = 0;
            scanned = length;
            end = length;
        }
        if (end == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * buffer.length);
        }
        int read = in.read(buffer, end, buffer.length - end);
        if (read < 0) {
            throw new EOFException("the agent has closed the connection");
        }
        end += read;
    }
}
