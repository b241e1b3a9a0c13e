package dev.corrosion.postgres.catalog;

import dev.corrosion.sql.SqlNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tables and views of the node as SQLite describes them.
 *
 * @param version changes with the schema
 * @param relations tables and views in the order of their names
 */
record NodeSchema(long version, List<Relation> relations) {

    /** Returns whether a table has a foreign key or is referenced by one. */
    boolean hasForeignKey(Relation table) {
        return !table.references().isEmpty()
                || relations.stream()
                        .flatMap(relation -> relation.references().stream())
                        .anyMatch(reference -> SqlNames.same(reference.table(), table.name()));
    }

    /**
     * A table or view.
     *
     * @param sql its CREATE statement
     * @param checks conditions of CHECK constraints
     */
    record Relation(
            String name,
            boolean view,
            String sql,
            List<Column> columns,
            List<Index> indexes,
            List<Check> checks,
            List<Reference> references,
            List<Trigger> triggers) {

        /** Returns the columns of the primary key in its order; none for views. */
        List<Column> key() {
            return columns.stream()
                    .filter(column -> column.key() > 0)
                    .sorted((one, other) -> Integer.compare(one.key(), other.key()))
                    .toList();
        }

        /** Returns whether SQLite or the node chooses a key if an INSERT has none. */
        boolean assignsKey() {
            List<Column> key = key();
            return key.size() == 1 && key.get(0).type().equalsIgnoreCase("INTEGER");
        }
    }

    /**
     * A column.
     *
     * @param number its position from 1
     * @param type declared type; may be empty
     * @param defaultValue expression of its default or of its computed value
     * @param key position in the primary key, from 1; 0 if it does not belong to it
     */
    record Column(
            int number,
            String name,
            String type,
            boolean notNull,
            @Nullable String defaultValue,
            int key,
            boolean generated) {}

    /**
     * An index other than that of the primary key.
     *
     * @param constraint whether it belongs to a UNIQUE constraint
     * @param condition condition of a partial index
     */
    record Index(
            String name,
            boolean unique,
            boolean constraint,
            List<IndexColumn> columns,
            @Nullable String condition) {}

    /**
     * Column of an index.
     *
     * @param number number of the column; 0 for an expression
     * @param text name in quotes where needed, or expression
     */
    record IndexColumn(int number, String text, boolean descending) {}

    /**
     * A CHECK constraint.
     *
     * @param name declared name
     * @param columns numbers of the columns that it reads
     */
    record Check(@Nullable String name, String condition, List<Integer> columns) {}

    /**
     * A foreign key.
     *
     * @param table referenced table
     * @param foreignColumns names of the referenced columns; empty for the primary key
     * @param onUpdate action in SQL
     * @param onDelete action in SQL
     */
    record Reference(
            String table, List<Integer> columns, List<String> foreignColumns, String onUpdate, String onDelete) {}

    /** A trigger with its CREATE statement. */
    record Trigger(String name, String sql) {}
}
