package dev.corrosion.http;

import dev.corrosion.memory.HeapMeter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes the line of a large row piece by piece, since its JSON can take six times the size of the row. */
final class RowPieces implements Iterator<byte[]> {

    /** Bytes or characters of a value in one piece. */
    private static final int SLICE = 8 << 10;

    private final List<@Nullable Object> cells;
    private final byte[] empty;
    private final int gap;
    private int cell = -1;
    private int offset;
    private boolean separated = true;

    private RowPieces(List<@Nullable Object> cells, byte[] empty) {
        this.cells = cells;
        this.empty = empty;
        this.gap = new String(empty, StandardCharsets.US_ASCII).indexOf("[]") + 1;
    }

    /** @param line encodes a whole line, in which the cells are the only array that can be empty */
    static Iterable<byte[]> of(List<@Nullable Object> cells, Function<List<@Nullable Object>, byte[]> line) {
        long size = 0;
        for (Object cell : cells) {
            size += HeapMeter.sizeOf(cell);
        }
        return size <= SLICE ? List.of(line.apply(cells)) : () -> new RowPieces(cells, line.apply(List.of()));
    }

    @Override
    public boolean hasNext() {
        return cell <= cells.size();
    }

    @Override
    public byte[] next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        if (cell < 0 || cell == cells.size()) {
            return cell++ < 0 ? Arrays.copyOf(empty, gap) : Arrays.copyOfRange(empty, gap, empty.length);
        }
        if (!separated) {
            separated = true;
            return new byte[] {','};
        }
        Object value = cells.get(cell);
        if (value instanceof String text) {
            int end = Math.min(text.length(), offset + SLICE);
            if (end < text.length() && Character.isLowSurrogate(text.charAt(end))) {
                end++;
            }
            return slice(text.substring(offset, end), end, text.length());
        }
        if (value instanceof byte[] blob) {
            int end = Math.min(blob.length, offset + SLICE);
            separated = false;
            return slice(Arrays.copyOfRange(blob, offset, end), end, blob.length);
        }
        return slice(value, 0, 0);
    }

    /** Encodes a part of a value, with quotes or brackets only at the ends of the whole value. */
    private byte[] slice(@Nullable Object part, int end, int length) {
        byte[] json = JsonLines.value(part);
        byte[] piece = Arrays.copyOfRange(json, offset == 0 ? 0 : 1, end == length ? json.length : json.length - 1);
        offset = end;
        if (end == length) {
            cell++;
            offset = 0;
            separated = false;
        }
        return piece;
    }
}
