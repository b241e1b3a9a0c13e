package dev.corrosion.query;

import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.FromTable;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.Keys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changed row of a table.
 *
 * @param canonical canonical form of its key
 */
record ChangedKey(Object canonical, List<?> values, ChangedRows.Key change) {

    /** Returns the changed rows of a table whose canonical keys are wanted, each once; null if they are not known individually. */
    static @Nullable List<ChangedKey> of(FromTable source, ChangedRows changed, Predicate<Object> wanted) {
        ChangedRows.Table table = changed.table(source.tableName());
        if (table == null) {
            return List.of();
        }
        if (table.all()) {
            return null;
        }
        List<Column> columns = source.table().key();
        Map<Object, ChangedKey> keys = new LinkedHashMap<>();
        for (ChangedRows.Key key : table.keys()) {
            Object canonical = Keys.canonical(columns, key.key());
            if (canonical == null) {
                return null;
            }
            if (wanted.test(canonical)) {
                keys.remove(canonical); // the last change determines the position
                keys.put(canonical, new ChangedKey(canonical, Keys.values(columns, canonical), key));
            }
        }
        return List.copyOf(keys.values());
    }
}
