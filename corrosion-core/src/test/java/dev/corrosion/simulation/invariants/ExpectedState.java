package dev.corrosion.simulation.invariants;

import dev.corrosion.Row;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.simulation.simulator.History;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** State that each row must have reached by the rules, whatever the order in which its changes arrived. */
final class ExpectedState {

    /** Row of a table, identified by its key. */
    record Key(String table, String pk) {}

    private record Cell(Key row, String column) {}

    /** Written value of a cell, with the data that decides between two writes of it. */
    record Value(long cl, long colVersion, History.Written by) {}

    private final Map<Key, Long> causalLengths = new HashMap<>();
    private final Map<Key, Long> maxCausalLength = new HashMap<>();
    private final Map<Cell, Value> cells = new HashMap<>();

    /** Computes the state from all acknowledged writes that must not be lost. */
    ExpectedState(History history) {
        for (History.Written written : history.all()) {
            for (Row change : written.changes) {
                Key key = key(change);
                long cl = change.getLong("cl");
                maxCausalLength.merge(key, cl, Math::max);
                if (written.durable && !written.mayBeLost) {
                    causalLengths.merge(key, cl, Math::max);
                    Cell cell = new Cell(key, String.valueOf(change.get("cid")));
                    // An incremented cell ranks by the assignment on which it builds (N3).
                    SumBase base = SumBase.of(String.valueOf(change.get("ts")));
                    Value value =
                            new Value(cl, base == null ? change.getLong("col_version") : base.colVersion(), written);
                    cells.merge(cell, value, (one, other) -> isLater(one, other) ? one : other);
                }
            }
        }
    }

    private static boolean isLater(Value one, Value other) {
        return one.cl() != other.cl() ? one.cl() > other.cl() : one.colVersion() >= other.colVersion();
    }

    static Key key(Row change) {
        return new Key(String.valueOf(change.get("table")), String.valueOf(change.get("pk")));
    }

    /** Returns the causal length that each row must have reached. */
    Map<Key, Long> causalLengths() {
        return causalLengths;
    }

    /** Returns the largest causal length that any write gave the row, including writes that may be lost. */
    long maxCausalLength(Key key) {
        return maxCausalLength.getOrDefault(key, 0L);
    }

    /** Returns the earliest value that the record of a cell may have. */
    @Nullable Value least(Key key, String column) {
        return cells.get(new Cell(key, column));
    }
}
