package dev.corrosion.postgres.copy;

import dev.corrosion.postgres.type.PgException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the rows of the binary format. */
final class BinaryDecoder implements CopyDecoder {

    /** Signature, flags and length of the extension. */
    private static final int HEADER = BinaryEncoder.SIGNATURE.length + 2 * Integer.BYTES;

    private static final int BYTE = 0xff;

    private final Consumer<List<byte @Nullable []>> rows;
    private final Bytes buffer;
    private boolean started;
    private boolean ended;

    BinaryDecoder(int maxRowBytes, Consumer<List<byte @Nullable []>> rows) {
        this.rows = rows;
        this.buffer = new Bytes(2 * maxRowBytes); // a message may end with a part of the next row
    }

    @Override
    public void accept(byte[] data) {
        if (ended) {
            return;
        }
        buffer.add(data, 0, data.length);
        int read = started ? 0 : header();
        started |= read > 0;
        if (started) {
            int end = read;
            while (end >= 0 && !ended) {
                read = end;
                end = row(read);
            }
            buffer.removeFirst(read);
        }
    }

    /** Returns the length of the header; 0 if it is incomplete. */
    private int header() {
        if (buffer.size() < HEADER) {
            return 0;
        }
        for (int i = 0; i < BinaryEncoder.SIGNATURE.length; i++) {
            if (buffer.at(i) != BinaryEncoder.SIGNATURE[i]) {
                throw invalid("the data is not a binary COPY: check the option FORMAT");
            }
        }
        int extension = number(HEADER - Integer.BYTES);
        if (extension < 0 || extension > BYTE) {
            throw invalid("the header of the binary COPY is damaged");
        }
        return buffer.size() < HEADER + extension ? 0 : HEADER + extension;
    }

    /** Reads a row. Returns the position behind it; -1 if it is incomplete. */
    private int row(int start) {
        if (buffer.size() - start < Short.BYTES) {
            return -1;
        }
        int count = (short) (((buffer.at(start) & BYTE) << Byte.SIZE) | (buffer.at(start + 1) & BYTE));
        if (count < 0) {
            ended = true;
            return start + Short.BYTES;
        }
        int end = start + Short.BYTES;
        for (int i = 0; i < count && end >= 0; i++) {
            end = endOfField(end);
        }
        if (end >= 0) {
            rows.accept(fields(count, start + Short.BYTES));
        }
        return end;
    }

    /** Returns the position behind a field; -1 if it is incomplete. */
    private int endOfField(int start) {
        int value = start + Integer.BYTES;
        if (value > buffer.size()) {
            return -1;
        }
        int length = number(start);
        if (length < -1) {
            throw invalid("a value has a negative size");
        }
        return length > buffer.size() - value ? -1 : value + Math.max(length, 0);
    }

    private List<byte @Nullable []> fields(int count, int start) {
        List<byte @Nullable []> fields = new ArrayList<>(count);
        int at = start;
        for (int i = 0; i < count; i++) {
            int end = endOfField(at);
            fields.add(number(at) < 0 ? null : buffer.copy(at + Integer.BYTES, end));
            at = end;
        }
        return fields;
    }

    private int number(int at) {
        int number = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            number = (number << Byte.SIZE) | (buffer.at(at + i) & BYTE);
        }
        return number;
    }

    @Override
    public void end() {
        if (!ended && (!started || buffer.size() > 0)) {
            throw invalid("the data ends within a row");
        }
    }

    private static PgException invalid(String message) {
        return new PgException("22P04", message);
    }
}
