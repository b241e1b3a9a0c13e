package dev.corrosion.node.lookups;

import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.subscription.CommitWatcher;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The primary keys of the rows that have changed in some tables. At first, any row counts as changed. Thread-safe. */
final class ChangedKeys implements CommitWatcher {

    /** Keys of one table; beyond, any of its rows counts as changed. */
    static final int MAX_KEYS = 4096;

    /** With a larger key, too, the whole table counts as changed. */
    private static final int MAX_KEY_BYTES = 2048;

    private final Set<String> tables;
    private final Runnable onFirst;

    /** Has no entry for a table in which any row may have changed. */
    private Map<String, Set<RowKey>> keys = new HashMap<>();

    private boolean any = true;

    /** @param onFirst called for the first change after each {@link #take}; must not block */
    ChangedKeys(List<String> tables, Runnable onFirst) {
        this.tables = tables.stream().map(SqlNames::lower).collect(Collectors.toSet());
        this.onFirst = onFirst;
    }

    @Override
    public boolean observes(String table) {
        return tables.contains(table);
    }

    @Override
    public void committed(List<TouchedRow> rows, Set<String> wholeTables) {
        wholeTables.forEach(table -> add(table, null));
        rows.forEach(row -> add(row.table().name(), row.key()));
    }

    /** @param key null for all rows */
    synchronized void add(String table, @Nullable List<@Nullable Object> key) {
        String name = SqlNames.lower(table);
        if (!observes(name)) {
            return;
        }
        Set<RowKey> known = keys.get(name);
        if (key == null || known == null || known.size() >= MAX_KEYS || TouchedRow.bytesOf(key) > MAX_KEY_BYTES) {
            keys.remove(name);
        } else {
            known.add(new RowKey(PackedKey.pack(key)));
        }
        if (!any) {
            any = true;
            onFirst.run();
        }
    }

    synchronized boolean isEmpty() {
        return !any;
    }

    /** Returns the changes, and begins anew without any. */
    synchronized Taken take() {
        Taken taken = new Taken(keys);
        keys = new HashMap<>();
        tables.forEach(table -> keys.put(table, new LinkedHashSet<>()));
        any = false;
        return taken;
    }

    record Taken(Map<String, Set<RowKey>> keys) {

        static final Taken ALL = new Taken(Map.of());

        /** Returns null if any row may have changed. */
        @Nullable List<List<@Nullable Object>> of(String table) {
            Set<RowKey> packed = keys.get(SqlNames.lower(table));
            return packed == null
                    ? null
                    : packed.stream().map(key -> PackedKey.unpack(key.packed())).toList();
        }
    }
}
