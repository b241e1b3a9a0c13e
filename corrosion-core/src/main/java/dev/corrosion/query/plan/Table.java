package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import java.util.List;
import java.util.Optional;

/**
 * Table of the database.
 *
 * @param name name as declared
 * @param columns all columns in order
 * @param key columns of the primary key in the order of its declaration; empty without a key, or if its collation is
 *     not built in
 */
public record Table(String name, List<Column> columns, List<KeyColumn> key) {

    public Optional<Column> column(String columnName) {
        return columns.stream()
                .filter(column -> SqlNames.same(column.name(), columnName))
                .findFirst();
    }
}
