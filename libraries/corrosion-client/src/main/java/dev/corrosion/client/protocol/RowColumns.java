package dev.corrosion.client.protocol;

import java.util.List;

/**
 * Column names of the last row in one direction of a stream. They are sent only when they change, since usually all rows
 * of a stream have the same ones. Not thread-safe.
 */
public final class RowColumns {

    private List<String> names = List.of();

    private final boolean decimals;

    public RowColumns() {
        this(false);
    }

    /** Sends the decimals of rows only if the other side can read them. */
    public RowColumns(boolean decimals) {
        this.decimals = decimals;
    }

    boolean takesDecimals() {
        return decimals;
    }

    List<String> names() {
        return names;
    }

    /** Remembers the names and returns whether they differ from the last ones. */
    boolean change(List<String> now) {
        boolean changed = !now.equals(names);
        names = now;
        return changed;
    }
}
