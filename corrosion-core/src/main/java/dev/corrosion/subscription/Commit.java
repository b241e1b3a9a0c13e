package dev.corrosion.subscription;

import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.query.routing.RoutedColumns;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.Database;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a commit has written, as far as subscriptions need it. The writer fills it during the transaction. */
public final class Commit {

    /** Rows of one table; beyond, any row of it may have changed. */
    public static final int MAX_ROWS = 10_000;

    /** Size of the values; those of further rows are read from the database. */
    private static final int MAX_VALUE_BYTES = 128 << 10;

    final List<TouchedRow> rows = new ArrayList<>();

    /** Tables in which any row may have changed. */
    final Map<String, @Nullable Cause> whole = new LinkedHashMap<>();

    /** See {@link WrittenRow#former}; by the position of the row. */
    final Map<Integer, Map<String, @Nullable Object>> former = new HashMap<>();

    private final Map<String, Integer> counts = new HashMap<>();
    private long valueBytes;
    private long keyBytes;

    /** Creates a change of whole tables. */
    public static Commit whole(Set<String> tables, @Nullable Cause cause) {
        Commit commit = new Commit();
        tables.forEach(table -> commit.whole.put(table, cause));
        return commit;
    }

    public void add(TouchedRow row) {
        long key = TouchedRow.bytesOf(row.key());
        if (counts.merge(row.table().name(), 1, Integer::sum) > MAX_ROWS || keyBytes + key > TouchedRow.MAX_KEY_BYTES) {
            whole.put(row.table().name(), new Cause(row.actor(), row.version()));
            return;
        }
        keyBytes += key;
        long bytes = valueBytes + row.valueBytes();
        rows.add(bytes > MAX_VALUE_BYTES ? row.withoutValues() : row);
        valueBytes = bytes > MAX_VALUE_BYTES ? valueBytes : bytes;
    }

    /** Notes that any row of a table may have changed. */
    public void addWhole(String table, Cause cause) {
        counts.put(table, MAX_ROWS);
        whole.put(table, cause);
    }

    /** Returns the number of rows. */
    public int size() {
        return rows.size();
    }

    /** Removes the rows beyond this number, which were rolled back. */
    public void truncate(int size) {
        rows.subList(size, rows.size()).clear();
    }

    /**
     * Reads the values by which the rows were routed until now. Must be called before the COMMIT, while readers still see them.
     *
     * @param routed returns the columns of a table by its name in lower case
     */
    void readFormerValues(Database database, Function<String, @Nullable RoutedColumns> routed) {
        Map<Integer, RoutedColumns> wanted = new LinkedHashMap<>();
        for (int i = 0; i < rows.size(); i++) {
            TouchedRow row = rows.get(i);
            RoutedColumns columns = row.kind() == TouchedRow.Kind.INSERTED
                    ? null
                    : routed.apply(SqlNames.lower(row.table().name()));
            if (columns != null
                    && !whole.containsKey(row.table().name())
                    && columns.mayChangeWith(row.kind() == TouchedRow.Kind.UPDATED ? row.columns() : null)) {
                wanted.put(i, columns);
            }
        }
        if (wanted.isEmpty()) {
            return;
        }
        database.readReserved(null, snapshot -> {
            for (Map.Entry<Integer, RoutedColumns> row : wanted.entrySet()) {
                Map<String, @Nullable Object> values =
                        row.getValue().read(snapshot, rows.get(row.getKey()).key());
                Map<String, @Nullable Object> known = former.putIfAbsent(row.getKey(), values);
                if (known != null && !values.isEmpty()) {
                    known.putAll(values);
                }
                values.values().forEach(value -> valueBytes += HeapMeter.sizeOf(value));
            }
            return wanted;
        });
    }

    long bytes() {
        return valueBytes + keyBytes + (long) rows.size() * TouchedRow.BYTES;
    }

    /** Returns all tables that may have changed. */
    List<String> tables() {
        List<String> tables = new ArrayList<>(counts.keySet());
        tables.addAll(whole.keySet());
        return tables;
    }
}
