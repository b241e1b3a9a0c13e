package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the clocks of the rows that a merge is about to write, a {@link KeyBatch} at a time. Each clock is handed out once,
 * and a request for any other row discards the rest, so no clock is older than the last write to its row.
 */
final class ClockReadAhead {

    private final PreparedStatements statements;
    private final List<Change> changes;
    private final Map<RowKey, RowClock> clocks = new HashMap<>();
    private String table = "";

    /** Index of the first change that no batch has considered. */
    private int considered;

    ClockReadAhead(PreparedStatements statements, List<Change> changes) {
        this.statements = statements;
        this.changes = changes;
    }

    /** Returns the clock of the row of a change, or null if the caller must read it. Earlier rows must have been written. */
    @Nullable RowClock take(UserTable of, int index) throws SQLException {
        RowKey key = new RowKey(changes.get(index).pk());
        if (!of.name().equals(table) || !clocks.containsKey(key)) {
            clocks.clear();
            if (index >= considered && changes.size() - index >= KeyBatch.SIZE) {
                read(of, index);
            }
        }
        return clocks.remove(key);
    }

    private void read(UserTable of, int from) throws SQLException {
        table = of.name();
        Map<RowKey, List<@Nullable Object>> keys = new LinkedHashMap<>();
        for (considered = from; considered < changes.size() && keys.size() < KeyBatch.SIZE; considered++) {
            Change change = changes.get(considered);
            RowKey packed = new RowKey(change.pk());
            if (!change.table().equals(table)) {
                return;
            }
            if (!keys.containsKey(packed)) {
                List<@Nullable Object> key = of.clock().fittingKey(change.pk());
                if (key == null || !hasOneForm(of, key, change.pk())) {
                    return;
                }
                keys.put(packed, key);
            }
        }
        if (keys.size() == KeyBatch.SIZE) {
            List<RowClock> read = RowClock.readAll(statements, of.clock(), new ArrayList<>(keys.values()));
            keys.keySet().forEach(packed -> clocks.put(packed, read.get(clocks.size())));
        }
    }

    /** Returns whether no other key of a batch can name the same row (P2, P3). */
    private static boolean hasOneForm(UserTable of, List<@Nullable Object> key, byte[] packed) throws SQLException {
        for (Object part : key) {
            if (part instanceof Double) {
                return false;
            }
        }
        return Arrays.equals(PackedKey.pack(key), packed) && !of.changes().hasOtherKey(packed);
    }
}
