package dev.corrosion.protocol.sync;

import dev.corrosion.crdt.replica.IncompleteRow;
import java.util.List;

/** Asks whether rows are whole although they lack values. Answered by {@link RowsConfirmed}. */
public record RowsIncomplete(List<IncompleteRow> rows) implements SyncMessage {

    /** Rows of one request. */
    public static final int MAX_ROWS = 8192;

    public RowsIncomplete {
        rows = List.copyOf(rows);
    }
}
