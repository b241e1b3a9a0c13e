package dev.corrosion.query;

import dev.corrosion.Row;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maintained result of a query that is executed again as a whole. Results are bags: equal rows keep their ids, the
 * others are deletes and inserts, and a delete and an insert with the same key are an update. The key only affects the
 * type of a change; the sum of the changes is correct in any case.
 */
final class RerunResult implements KeptResult {

    private final QueryAnalysis query;
    private final QueryRun run;
    private final RowIds ids;
    private List<ResultRow> told = List.of();
    private long completeNanos;

    RerunResult(QueryAnalysis query, QueryRun run, RowIds ids) {
        this.query = query;
        this.run = run;
        this.ids = ids;
    }

    /** Starts with rows that were delivered before. */
    void restore(List<ResultRow> before) {
        told = List.copyOf(before);
    }

    @Override
    public List<ResultChange> reset(Connection snapshot, @Nullable Cause cause) throws SQLException {
        long begun = run.clock().getAsLong();
        List<Row> rows = new ArrayList<>();
        run.each(snapshot, query.sql(), List.of(), values -> rows.add(query.row(values)));
        completeNanos = run.clock().getAsLong() - begun;
        return changesTo(rows, cause);
    }

    @Override
    public List<ResultChange> update(Connection snapshot, ChangedRows changed) throws SQLException {
        return reset(snapshot, changed.last(query.readSet()));
    }

    @Override
    public List<ResultRow> rows() {
        return List.copyOf(told);
    }

    @Override
    public int size() {
        return told.size();
    }

    @Override
    public int maxKeys() {
        return 0;
    }

    @Override
    public long completeNanos() {
        return completeNanos;
    }

    private List<ResultChange> changesTo(List<Row> rows, @Nullable Cause cause) {
        // Most changes are in one place: equal rows at the beginning and the end need no hashing.
        int shorter = Math.min(told.size(), rows.size());
        int front = 0;
        while (front < shorter && told.get(front).row().equals(rows.get(front))) {
            front++;
        }
        int back = 0;
        while (back < shorter - front
                && told.get(told.size() - 1 - back).row().equals(rows.get(rows.size() - 1 - back))) {
            back++;
        }
        List<ResultRow> next = new ArrayList<>(rows.size());
        next.addAll(told.subList(0, front));
        List<ResultChange> changes = new ArrayList<>();
        middle(told.subList(front, told.size() - back), rows.subList(front, rows.size() - back), next, changes, cause);
        next.addAll(told.subList(told.size() - back, told.size()));
        told = next;
        return changes;
    }

    /** Adds the differences of a section, and its current rows in order. */
    private void middle(
            List<ResultRow> before,
            List<Row> rows,
            List<ResultRow> next,
            List<ResultChange> changes,
            @Nullable Cause cause) {
        Map<Row, Deque<ResultRow>> unmatched = new LinkedHashMap<>();
        before.forEach(entry -> unmatched
                .computeIfAbsent(entry.row(), row -> new ArrayDeque<>(1))
                .add(entry));
        List<@Nullable ResultRow> matched = new ArrayList<>(rows.size());
        List<Row> added = new ArrayList<>();
        for (Row row : rows) {
            Deque<ResultRow> equal = unmatched.get(row);
            ResultRow entry = equal == null ? null : equal.poll();
            matched.add(entry);
            if (entry == null) {
                added.add(row);
            }
        }
        Map<Long, ResultRow> removed = new LinkedHashMap<>();
        unmatched.values().forEach(rest -> rest.forEach(entry -> removed.put(entry.id(), entry)));
        Map<List<@Nullable Object>, ResultRow> updatable = uniqueKeys(removed.values(), added);
        added.forEach(row -> {
            ResultRow old = updatable.get(key(row));
            if (old != null) {
                removed.remove(old.id());
            }
        });
        removed.values().forEach(gone -> changes.add(ResultChange.delete(gone.id(), gone.row(), cause)));
        for (int i = 0; i < rows.size(); i++) {
            ResultRow entry = matched.get(i);
            next.add(entry != null ? entry : tell(rows.get(i), updatable.get(key(rows.get(i))), changes, cause));
        }
    }

    private ResultRow tell(Row row, @Nullable ResultRow old, List<ResultChange> changes, @Nullable Cause cause) {
        ResultRow told = new ResultRow(old == null ? ids.next(row) : old.id(), row);
        changes.add(
                old == null
                        ? ResultChange.insert(told.id(), row, cause)
                        : ResultChange.update(told.id(), row, old.row(), cause));
        return told;
    }

    /** Returns removed rows by key; empty unless the key is unique on both sides. */
    private Map<List<@Nullable Object>, ResultRow> uniqueKeys(Collection<ResultRow> removed, List<Row> added) {
        Map<List<@Nullable Object>, ResultRow> byKey = new HashMap<>();
        if (query.compiled().keyColumns().isEmpty()) {
            return byKey;
        }
        for (ResultRow entry : removed) {
            if (byKey.put(key(entry.row()), entry) != null) {
                return Map.of();
            }
        }
        Set<List<@Nullable Object>> seen = new HashSet<>();
        for (Row row : added) {
            if (!seen.add(key(row))) {
                return Map.of();
            }
        }
        return byKey;
    }

    private List<@Nullable Object> key(Row row) {
        List<@Nullable Object> key =
                new ArrayList<>(query.compiled().keyColumns().size());
        for (int column : query.compiled().keyColumns()) {
            Object value = row.get(column);
            key.add(value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value);
        }
        return key;
    }
}
