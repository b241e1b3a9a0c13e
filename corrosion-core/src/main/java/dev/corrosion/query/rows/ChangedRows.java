package dev.corrosion.query.rows;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.sql.SqlNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keys of the rows that changed between two states of the database. Keys contain the stored values: {@code null},
 * {@link Long}, {@link Double}, {@link String} or {@code byte[]} after the conversions of their columns. A changed key
 * counts as its old and its new value. Unchanged rows may be included.
 *
 * <p>Immutable; created with a {@link Builder}.
 */
public final class ChangedRows {

    /**
     * Number of changed keys up to which each change of the result gets its own cause; beyond, only up to a fraction of the stored rows.
     */
    public static final int MAX_TRACED = 500;

    /** No changes. */
    public static final ChangedRows NONE = new Builder().build();

    /**
     * A changed row.
     *
     * @param key values of the primary key in the order of its declaration
     * @param cause last transaction that changed the row
     * @param order higher for later changes of the same {@link ChangedRows}
     */
    public record Key(List<@Nullable Object> key, @Nullable Cause cause, int order) {}

    /**
     * Changes of a table.
     *
     * @param keys changed rows in order, of which a few may repeat; empty if all may have changed
     * @param all whether every row may have changed
     * @param columns lower-case names of the columns that changed in existing rows; null if they are unknown, or rows
     *     were added or deleted
     * @param last last transaction
     */
    public record Table(
            List<Key> keys,
            boolean all,
            @Nullable Set<String> columns,
            @Nullable Cause last,
            int order) {}

    private final Map<String, Table> tables;
    private final int size;
    private final long keyBytes;

    /** Created when it is first needed, possibly by several threads. */
    private @Nullable ChangedRows whole;

    private ChangedRows(Map<String, Table> tables) {
        this.tables = tables;
        int rows = 0;
        long bytes = 0;
        for (Table table : tables.values()) {
            rows += table.keys().size();
            for (Key key : table.keys()) {
                for (Object part : key.key()) {
                    bytes += HeapMeter.sizeOf(part);
                }
            }
        }
        this.keyBytes = bytes;
        this.size = rows;
    }

    public boolean isEmpty() {
        return tables.isEmpty();
    }

    /** Returns the lower-case names of the tables. */
    public Set<String> tables() {
        return tables.keySet();
    }

    /** Returns the number of individual rows. */
    public int size() {
        return size;
    }

    /** Returns the approximate heap of the keys. */
    public long keyBytes() {
        return keyBytes;
    }

    /** Returns whether all changed rows are known individually. */
    public boolean knowsRows() {
        return tables.values().stream().noneMatch(Table::all);
    }

    /** Returns a copy in which every row of the tables may have changed. */
    public ChangedRows whole() {
        ChangedRows known = whole;
        if (known == null) {
            known = wholeOf(List.of(this));
            whole = known;
        }
        return known;
    }

    /** Returns consecutive changes as one, in which every row of the tables may have changed. */
    public static ChangedRows wholeOf(List<ChangedRows> parts) {
        Map<String, Table> whole = new LinkedHashMap<>();
        int order = 0;
        for (ChangedRows part : parts) {
            int base = order;
            for (Map.Entry<String, Table> entry : part.tables.entrySet()) {
                Table table = entry.getValue();
                whole.put(entry.getKey(), new Table(List.of(), true, null, table.last(), base + table.order()));
                order = Math.max(order, base + table.order());
            }
        }
        // Numbered anew, since the sums would overflow for a query that stays behind.
        Builder numbered = new Builder();
        whole.entrySet().stream()
                .sorted(Comparator.comparingInt(table -> table.getValue().order()))
                .forEach(table -> numbered.all(table.getKey(), table.getValue().last()));
        return numbered.build();
    }

    /** Returns the changes of the tables that a query reads. */
    public ChangedRows only(ReadSet read) {
        Map<String, Table> some = new LinkedHashMap<>(tables);
        some.keySet().removeIf(table -> !read.reads(table, null));
        return new ChangedRows(some);
    }

    public @Nullable Table table(String name) {
        return tables.get(name);
    }

    /** Returns the last transaction that changed one of these tables, or null. */
    public @Nullable Cause last(Iterable<String> names) {
        Table last = null;
        for (String name : names) {
            Table table = tables.get(name);
            if (table != null && (last == null || table.order() > last.order())) {
                last = table;
            }
        }
        return last == null ? null : last.last();
    }

    /** Returns whether the changes may affect the result of a query. */
    public boolean touches(ReadSet read) {
        for (String table : tables.keySet()) {
            if (read.reads(table, Objects.requireNonNull(tables.get(table)).columns())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the last transaction that changed what a query reads, or null. */
    public @Nullable Cause last(ReadSet read) {
        List<String> names = new ArrayList<>();
        tables.forEach((name, table) -> {
            // A change of the schema can be noticed later than the rows of its commit.
            if (!name.equals(ReadSet.SCHEMA) && read.reads(name, table.columns())) {
                names.add(name);
            }
        });
        return last(names);
    }

    /** Returns these changes followed by the others. */
    public ChangedRows then(ChangedRows later) {
        return of(List.of(this, later));
    }

    public static ChangedRows of(WrittenRow row) {
        Key key = new Key(row.key(), row.cause(), 1);
        return new ChangedRows(
                Collections.singletonMap(row.table(), new Table(List.of(key), false, row.columns(), row.cause(), 1)));
    }

    /** Returns consecutive changes as one. */
    public static ChangedRows of(List<ChangedRows> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        Builder all = new Builder();
        parts.forEach(all::addAll);
        // Each query combines its own parts, and repeated keys matter only if they make it run as a whole.
        return all.build(parts.stream().mapToLong(ChangedRows::size).sum() > MAX_TRACED);
    }

    /** Collects changes in order. Not thread-safe. */
    public static final class Builder {

        private static final class Collected {
            private final List<Key> keys = new ArrayList<>();
            private boolean all;
            private boolean columnsKnown = true;
            private final Set<String> columns = new TreeSet<>();
            private @Nullable Cause last;
            private int order;

            void add(List<? extends @Nullable Object> key, @Nullable Cause cause, int order) {
                if (!all) {
                    keys.add(new Key(Collections.unmodifiableList(new ArrayList<>(key)), cause, order));
                }
            }

            /** Only the last change of a row counts, at its position. */
            List<Key> distinctKeys() {
                Map<List<@Nullable Object>, Key> last = new LinkedHashMap<>();
                for (Key key : keys) {
                    last.remove(key.key());
                    last.put(key.key(), key);
                }
                return List.copyOf(last.values());
            }
        }

        private final Map<String, Collected> tables = new LinkedHashMap<>();
        private int order;

        /** Adds a row that was inserted or deleted, or whose changed columns are unknown. */
        public Builder row(String table, List<? extends @Nullable Object> key, @Nullable Cause cause) {
            Collected collected = touch(table, cause);
            collected.columnsKnown = false;
            collected.add(key, cause, order);
            return this;
        }

        /**
         * Adds a row that exists before and after, was not replaced by another one with the same key, and changed in
         * these columns.
         *
         * @param columns names of the columns
         */
        public Builder updated(
                String table, List<? extends @Nullable Object> key, Collection<String> columns, @Nullable Cause cause) {
            Collected collected = touch(table, cause);
            columns.forEach(column -> collected.columns.add(SqlNames.lower(column)));
            collected.add(key, cause, order);
            return this;
        }

        public Builder add(WrittenRow row) {
            Set<String> columns = row.columns();
            return columns == null
                    ? row(row.table(), row.key(), row.cause())
                    : updated(row.table(), row.key(), columns, row.cause());
        }

        /** Records that any row of the table may have changed. */
        public Builder all(String table, @Nullable Cause cause) {
            Collected collected = touch(table, cause);
            collected.all = true;
            collected.columnsKnown = false;
            collected.keys.clear();
            return this;
        }

        public ChangedRows build() {
            return build(true);
        }

        private ChangedRows build(boolean distinct) {
            Map<String, Table> built = new LinkedHashMap<>();
            tables.forEach((name, collected) -> built.put(
                    name,
                    new Table(
                            distinct ? collected.distinctKeys() : List.copyOf(collected.keys),
                            collected.all,
                            collected.columnsKnown ? Set.copyOf(collected.columns) : null,
                            collected.last,
                            collected.order)));
            return new ChangedRows(Collections.unmodifiableMap(built));
        }

        private void addAll(ChangedRows changes) {
            int base = order;
            changes.tables.forEach((name, table) -> {
                Collected collected = touch(name, table.last());
                collected.order = base + table.order();
                order = Math.max(order, collected.order);
                if (table.columns() == null) {
                    collected.columnsKnown = false;
                } else {
                    collected.columns.addAll(table.columns());
                }
                if (table.all()) {
                    collected.all = true;
                    collected.keys.clear();
                }
                for (int i = 0; i < table.keys().size() && !collected.all; i++) {
                    Key key = table.keys().get(i);
                    collected.keys.add(new Key(key.key(), key.cause(), base + key.order()));
                }
            });
        }

        private Collected touch(String table, @Nullable Cause cause) {
            Collected collected = tables.computeIfAbsent(SqlNames.lower(table), name -> new Collected());
            collected.last = cause;
            collected.order = ++order;
            return collected;
        }
    }
}
