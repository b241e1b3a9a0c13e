package dev.corrosion.client;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds out what has changed in a result that is received a second time. */
final class RepeatedResult {
    private record Difference(
            SubscriptionEvent.Type type,
            long id,
            Row row,
            @Nullable Row old) {}

    private RepeatedResult() {}

    /**
     * Updates the known result and returns the difference as one step: deletes, updates, inserts.
     *
     * @param key columns that identify a row; null if there are none
     */
    static List<SubscriptionEvent> compare(
            KnownResult known, List<RowSnapshot> rows, @Nullable List<Integer> key, long changeId) {
        Map<Long, Row> left = new LinkedHashMap<>(known.rows());
        known.replaceIds();
        List<RowSnapshot> changed = match(known, left, rows, row -> row);
        List<RowSnapshot> added = key == null ? changed : match(known, left, changed, row -> keyOf(row, key));
        List<Difference> differences = new ArrayList<>();
        left.forEach((id, row) -> differences.add(new Difference(SubscriptionEvent.Type.DELETE, id, row, null)));
        known.rows().keySet().removeAll(left.keySet());
        for (RowSnapshot row : changed) {
            long id = known.id(row.rowId());
            Row old = known.rows().put(id, row.row());
            if (old != null) {
                differences.add(new Difference(SubscriptionEvent.Type.UPDATE, id, row.row(), old));
            }
        }
        added.forEach(row ->
                differences.add(new Difference(SubscriptionEvent.Type.INSERT, known.id(row.rowId()), row.row(), null)));
        List<SubscriptionEvent> events = new ArrayList<>();
        for (Difference one : differences) {
            boolean last = events.size() == differences.size() - 1;
            events.add(new RowChange(one.type(), one.id(), one.row(), one.old(), changeId, null, 0, last));
        }
        return events;
    }

    /** Gives rows the IDs of those in {@code left} with the same identity, which are removed there. Returns the other rows. */
    private static List<RowSnapshot> match(
            KnownResult known, Map<Long, Row> left, List<RowSnapshot> rows, Function<Row, Row> identity) {
        Map<Row, Deque<Long>> ids = new HashMap<>();
        left.forEach((id, row) -> ids.computeIfAbsent(identity.apply(row), first -> new ArrayDeque<>(1))
                .add(id));
        List<RowSnapshot> others = new ArrayList<>();
        for (RowSnapshot row : rows) {
            Deque<Long> same = ids.get(identity.apply(row.row()));
            Long id = same == null ? null : same.poll();
            if (id == null) {
                others.add(row);
            } else {
                known.assign(row.rowId(), id);
                left.remove(id);
            }
        }
        return others;
    }

    /** Returns the row with NULL in all other columns. Rows of agents with different columns never match. */
    private static Row keyOf(Row row, List<Integer> key) {
        @Nullable Object[] values = new @Nullable Object[row.columns().size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = key.contains(i) ? row.get(i) : null;
        }
        return Row.of(row.columns(), values);
    }
}
