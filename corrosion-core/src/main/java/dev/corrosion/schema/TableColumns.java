package dev.corrosion.schema;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Columns of a table as SQLite interprets them. */
record TableColumns(List<TableColumn> columns) {

    static TableColumns read(Connection connection, String table) throws SQLException {
        return new TableColumns(TableColumn.read(connection, table));
    }

    Optional<TableColumn> find(String name) {
        return columns.stream()
                .filter(column -> SqlNames.same(column.name(), name))
                .findFirst();
    }

    /** Returns the columns of the primary key, in its order. */
    List<TableColumn> key() {
        return TableColumn.primaryKey(columns);
    }
}
