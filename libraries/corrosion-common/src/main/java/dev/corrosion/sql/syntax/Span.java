package dev.corrosion.sql.syntax;

import java.util.List;
import java.util.function.ToIntFunction;

/**
 * A piece of a SQL text.
 *
 * @param start offset of its first character
 * @param end offset after its last character
 */
public record Span(int start, int end) {

    public boolean contains(Span other) {
        return start <= other.start && other.end <= end;
    }

    /** Returns how many pieces begin before an offset. They must be in the order of the text. */
    public static <T> int countBefore(List<T> pieces, ToIntFunction<T> start, int offset) {
        int low = 0;
        int high = pieces.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (start.applyAsInt(pieces.get(middle)) < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
