package dev.corrosion.sql;

import dev.corrosion.CorrosionException;

/** SQL text contains several statements where one is expected. */
public final class MultipleStatementsException extends CorrosionException {

    private final int offset;

    MultipleStatementsException(String sql, int offset) {
        super("the string contains more than one SQL statement; pass each one as a separate Statement: " + sql);
        this.offset = offset;
    }

    /** Returns the offset of the second statement in the text. */
    public int offset() {
        return offset;
    }
}
