package dev.corrosion.postgres.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/** Bytes that grow, in network order. Made to be reused for many rows: writing to it creates no object. */
public final class PgBuffer {

    private static final int FIRST_CAPACITY = 1024;
    private static final int LONG_DIGITS = 20;

    /** Largest array that every JVM can allocate. */
    private static final int MAX_CAPACITY = Integer.MAX_VALUE - 8;

    private byte[] bytes = new byte[FIRST_CAPACITY];
    private int size;

    /** Returns the bytes, of which the first {@link #size()} are written. The array is replaced when it grows. */
    public byte[] array() {
        return bytes;
    }

    public int size() {
        return size;
    }

    /** Forgets what follows, for example a cell that could not be converted. */
    public void truncate(int newSize) {
        size = newSize;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    public PgBuffer writeByte(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public PgBuffer writeShort(int value) {
        reserve(Short.BYTES);
        bytes[size++] = (byte) (value >> 8);
        bytes[size++] = (byte) value;
        return this;
    }

    public PgBuffer writeInt(int value) {
        reserve(Integer.BYTES);
        size += Integer.BYTES;
        setInt(size - Integer.BYTES, value);
        return this;
    }

    /** Overwrites four bytes, as for a length that is known later. */
    public void setInt(int at, int value) {
        bytes[at] = (byte) (value >> 24);
        bytes[at + 1] = (byte) (value >> 16);
        bytes[at + 2] = (byte) (value >> 8);
        bytes[at + 3] = (byte) value;
    }

    public PgBuffer writeLong(long value) {
        writeInt((int) (value >> 32));
        return writeInt((int) value);
    }

    public PgBuffer write(byte[] source) {
        reserve(source.length);
        System.arraycopy(source, 0, bytes, size, source.length);
        size += source.length;
        return this;
    }

    /** Writes a text in UTF-8. */
    public PgBuffer writeText(String text) {
        int length = text.length();
        reserve(length);
        int end = size;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                return write(text.getBytes(UTF_8));
            }
            bytes[end++] = (byte) c;
        }
        size = end;
        return this;
    }

    /** Writes a number in decimal digits. */
    public PgBuffer writeDigits(long number) {
        if (number == Long.MIN_VALUE) {
            return writeText("-9223372036854775808");
        }
        reserve(LONG_DIGITS);
        long rest = Math.abs(number);
        if (number < 0) {
            bytes[size++] = '-';
        }
        int digits = 1;
        for (long power = 10; digits < LONG_DIGITS - 1 && rest >= power; power *= 10) {
            digits++;
        }
        for (int i = size + digits - 1; i >= size; i--) {
            bytes[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += digits;
        return this;
    }

    /** Writes a number with at least this many digits, at most 9. */
    PgBuffer writePadded(int number, int digits) {
        reserve(digits);
        int rest = number;
        for (int i = size + digits - 1; i >= size; i--) {
            bytes[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += digits;
        return this;
    }

    private void reserve(int more) {
        if (more > bytes.length - size) {
            if (more > MAX_CAPACITY - size) {
                throw new PgException("54000", "the row is larger than 2 GB; select fewer columns");
            }
            long doubled = Math.min(MAX_CAPACITY, 2L * bytes.length);
            bytes = Arrays.copyOf(bytes, (int) Math.max(doubled, size + more));
        }
    }
}
