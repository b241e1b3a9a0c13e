package dev.corrosion.subscription;

import dev.corrosion.TableUpdate;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.sql.SqlNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Subscribers that want to know which rows of a table are written. */
final class TableUpdates {

    /** By table name in lower case. */
    private final Map<String, Set<Consumer<TableUpdate>>> listeners = new ConcurrentHashMap<>();

    /** Any thread. */
    void add(String table, Consumer<TableUpdate> listener) {
        listeners.computeIfAbsent(table, name -> new CopyOnWriteArraySet<>()).add(listener);
    }

    /** Any thread. */
    void remove(String table, Consumer<TableUpdate> listener) {
        listeners.computeIfPresent(table, (name, all) -> {
            all.remove(listener);
            return all.isEmpty() ? null : all;
        });
    }

    Set<String> tables() {
        return listeners.keySet();
    }

    boolean wants(String table) {
        return listeners.containsKey(table);
    }

    /** Reports the last write of each row in a step. Returns whether there was anything to report. */
    boolean tell(ChangeFeed.Batch batch) {
        if (listeners.isEmpty()) {
            return false;
        }
        Map<String, Map<List<@Nullable Object>, TableUpdate>> updates = new LinkedHashMap<>();
        Map<String, TableUpdate> any = new LinkedHashMap<>();
        for (Commit commit : batch.commits()) {
            for (TouchedRow row : commit.rows) {
                String name = SqlNames.lower(row.table().name());
                if (wants(name)) {
                    TableUpdate.Type type =
                            row.kind() == TouchedRow.Kind.GONE ? TableUpdate.Type.DELETE : TableUpdate.Type.UPSERT;
                    var rows = updates.computeIfAbsent(name, first -> new LinkedHashMap<>());
                    List<@Nullable Object> key = comparable(row.key());
                    rows.remove(key);
                    rows.put(key, new TableUpdate(row.table().name(), type, row.key(), row.actor(), row.version()));
                }
            }
            commit.whole.forEach((table, cause) -> any.put(SqlNames.lower(table), any(SqlNames.lower(table), cause)));
        }
        any.keySet().retainAll(listeners.keySet());
        any.forEach(this::tell);
        updates.keySet().removeAll(any.keySet());
        updates.forEach((name, rows) -> rows.values().forEach(update -> tell(name, update)));
        return !any.isEmpty() || !updates.isEmpty();
    }

    private static List<@Nullable Object> comparable(List<@Nullable Object> key) {
        List<@Nullable Object> parts = new ArrayList<>(key);
        parts.replaceAll(part -> part instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : part);
        return parts;
    }

    private void tell(String name, TableUpdate update) {
        listeners.getOrDefault(name, Set.of()).forEach(listener -> listener.accept(update));
    }

    private static TableUpdate any(String table, @Nullable Cause cause) {
        return new TableUpdate(
                table,
                TableUpdate.Type.ANY,
                List.of(),
                cause == null ? null : cause.actor(),
                cause == null ? 0 : cause.version());
    }
}
