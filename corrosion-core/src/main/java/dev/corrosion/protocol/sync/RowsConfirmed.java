package dev.corrosion.protocol.sync;

import java.util.List;

/**
 * Answer to {@link RowsIncomplete}.
 *
 * @param whole for each row, whether the sender shows it and does not have the missing values either
 */
public record RowsConfirmed(List<Boolean> whole) implements SyncMessage {

    public RowsConfirmed {
        whole = List.copyOf(whole);
    }
}
