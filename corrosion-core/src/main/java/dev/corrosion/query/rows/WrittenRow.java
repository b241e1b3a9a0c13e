package dev.corrosion.query.rows;

import dev.corrosion.query.plan.Column;
import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.SqlNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Written row, as far as it is known without reading it.
 *
 * @param table lower-case name of the table
 * @param key primary key as in {@link ChangedRows}
 * @param columns lower-case names of the changed columns if the row existed before and after; null if it was inserted
 *     or deleted, or they are unknown
 * @param values written values by lower-case column name, before the conversion by the affinity of the column; missing
 *     ones are unknown
 * @param former values of the columns by which the row is routed, before the commit; empty if the row did not exist, and null if they were not read
 * @param gone whether the row was deleted
 */
public record WrittenRow(
        String table,
        List<@Nullable Object> key,
        @Nullable Set<String> columns,
        Map<String, @Nullable Object> values,
        @Nullable Map<String, @Nullable Object> former,
        boolean gone,
        @Nullable Cause cause) {

    /** Returns whether the value of a column is known, and is sure to be stored as it is. */
    public boolean knows(Column column) {
        String name = SqlNames.lower(column.name());
        Object value = values.get(name);
        Affinity affinity = column.affinity();
        if (value instanceof String) {
            return affinity == Affinity.TEXT || affinity == Affinity.BLOB;
        }
        if (value instanceof Long) {
            return affinity != Affinity.TEXT && affinity != Affinity.REAL;
        }
        if (value instanceof Double real) { // SQLite stores NaN as NULL, and may drop the sign of zero
            return (affinity == Affinity.REAL || affinity == Affinity.BLOB) && Math.abs(real) > 0;
        }
        return values.containsKey(name);
    }
}
