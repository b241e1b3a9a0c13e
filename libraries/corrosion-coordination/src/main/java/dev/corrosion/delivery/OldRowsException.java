package dev.corrosion.delivery;

import dev.corrosion.CorrosionException;

/** A listener's new query selects existing rows, and nobody has said whether it is to get them. */
public final class OldRowsException extends CorrosionException {

    private static final long serialVersionUID = 1L;

    OldRowsException(long rows) {
        super(
                "its name or query is new in this cluster, and it would be called for " + rows + " existing "
                        + (rows == 1 ? "row" : "rows")
                        + ": set startFrom = StartFrom.NOW to skip existing rows, or startFrom = StartFrom.EXISTING_ROWS to get"
                        + " them. If you have renamed the listener or the application, keep the former name, or set group to it");
    }
}
