package dev.corrosion.node.lookups;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.sql.SqlNames;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The statements by which a source reads a table, and a follower keeps it in memory. */
record TableSql(long id, String name, List<String> key, List<String> columns) {

    /** Returns those of the named tables that exist. The columns of each begin with its key. */
    static List<TableSql> of(List<ReplicatedTable> all, List<String> names) {
        return all.stream()
                .filter(table -> names.contains(table.name()))
                .map(TableSql::of)
                .toList();
    }

    static TableSql of(ReplicatedTable table) {
        List<String> columns =
                Stream.concat(table.key().stream(), table.columns().stream()).toList();
        return new TableSql(table.id(), table.name(), table.key(), columns);
    }

    /** The columns have no types, so that they keep the values of the source as they are. */
    String create() {
        return "CREATE TABLE " + SqlNames.quote(name) + " (" + Sql.names(columns) + ", PRIMARY KEY (" + Sql.names(key)
                + "))";
    }

    String replace() {
        return "REPLACE INTO " + SqlNames.quote(name) + " VALUES (?" + ", ?".repeat(columns.size() - 1) + ")";
    }

    String update(String column) {
        return "UPDATE " + SqlNames.quote(name) + " SET " + SqlNames.quote(column) + " = ?" + whereKey();
    }

    String select() {
        return "SELECT " + Sql.names(columns) + " FROM " + SqlNames.quote(name);
    }

    String delete() {
        return "DELETE FROM " + SqlNames.quote(name);
    }

    String whereKey() {
        return key.stream()
                .map(column -> SqlNames.quote(column) + " IS ?")
                .collect(Collectors.joining(" AND ", " WHERE ", ""));
    }
}
