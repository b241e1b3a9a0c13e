package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.type.PgType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tables and views of the node, by which the translator finds the types of columns. */
@FunctionalInterface
public interface Tables {

    /**
     * Returns the columns in their order; null if there is no such table.
     *
     * @param table name as in the statement; SQLite ignores its case
     */
    @Nullable List<Column> columns(String table);

    /**
     * A column.
     *
     * @param name name as declared
     * @param type its type; null if it is declared without one
     * @param notNull whether it has no nulls
     * @param key whether it belongs to the primary key
     */
    record Column(String name, @Nullable PgType type, boolean notNull, boolean key) {}
}
