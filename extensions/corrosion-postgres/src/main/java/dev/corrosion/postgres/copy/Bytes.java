package dev.corrosion.postgres.copy;

import dev.corrosion.postgres.type.PgException;
import java.util.Arrays;

/** Bytes of a row that is not complete yet. */
final class Bytes {

    private static final int INITIAL = 1 << 10;

    private final int max;
    private byte[] array = new byte[INITIAL];
    private int size;

    Bytes(int max) {
        this.max = max;
    }

    void add(byte b) {
        if (size == array.length) {
            grow(1);
        }
        array[size++] = b;
    }

    void add(byte[] from, int start, int count) {
        if (count > array.length - size) {
            grow(count);
        }
        System.arraycopy(from, start, array, size, count);
        size += count;
    }

    private void grow(int more) {
        if (more > max - size) {
            throw new PgException("54000", "a row of the data is larger than " + max + " bytes");
        }
        array = Arrays.copyOf(array, (int) Math.min(max, Math.max(2L * array.length, size + more)));
    }

    /** Removes the first bytes. */
    void removeFirst(int count) {
        System.arraycopy(array, count, array, 0, size - count);
        size -= count;
    }

    void clear() {
        size = 0;
    }

    int size() {
        return size;
    }

    byte at(int index) {
        return array[index];
    }

    byte[] copy(int from, int to) {
        return Arrays.copyOfRange(array, from, to);
    }

    byte[] copy() {
        return copy(0, size);
    }
}
