package dev.corrosion.crdt;

import dev.corrosion.sql.WireNames;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A replicated table.
 *
 * @param id its number in this database's internal tables; meaningless on other nodes
 * @param name name as declared
 * @param key columns of the primary key, in order
 * @param nullableKey key columns that SQLite would allow to be NULL
 * @param columns all other columns in table order, without generated ones
 * @param columnIds numbers of these columns in the clock, in the same order; a number is never reused
 * @param untyped columns in which equal numbers may have different types
 * @param required columns that are NOT NULL without a default, so that a row cannot be created without them
 * @param localDefaults columns whose default a merge must not apply, since each node would calculate another value
 * @param keyIsRowid whether the key can also be set under the name {@code rowid}
 * @param names the wire names of renamed columns; all other components have local names
 */
public record ReplicatedTable(
        long id,
        String name,
        List<String> key,
        List<String> nullableKey,
        List<String> columns,
        List<Integer> columnIds,
        Set<String> untyped,
        List<String> required,
        List<String> localDefaults,
        boolean keyIsRowid,
        TableOptions options,
        WireNames names) {

    public ReplicatedTable {
        key = List.copyOf(key);
        nullableKey = List.copyOf(nullableKey);
        columns = List.copyOf(columns);
        columnIds = List.copyOf(columnIds);
        required = List.copyOf(required);
        localDefaults = List.copyOf(localDefaults);
        untyped = Collections.unmodifiableSet(new LinkedHashSet<>(untyped));
    }

    /** Tables are keys of maps on the path of each write; the hash of all columns would cost more than the lookup. */
    @Override
    public int hashCode() {
        return name.hashCode();
    }

    /** Returns the wire names of the {@link #columns}, in the same order. */
    public List<String> wireColumns() {
        return names.wire(columns);
    }

    /** Returns the wire name of one of the {@link #columns}. */
    public String wireColumn(int index) {
        return names.wire(columns.get(index));
    }

    /** Returns the largest column number plus one. */
    public int width() {
        return columnIds.stream().mapToInt(Integer::intValue).max().orElse(-1) + 1;
    }

    /** Returns the table with this name, if it exists. */
    public static Optional<ReplicatedTable> find(List<ReplicatedTable> tables, String name) {
        return tables.stream().filter(table -> table.name().equals(name)).findFirst();
    }
}
