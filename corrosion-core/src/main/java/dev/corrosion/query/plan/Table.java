package dev.corrosion.query.plan;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.TimeType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Table of the database.
 *
 * @param name name as declared
 * @param columns all columns in order
 * @param key columns of the primary key in the order of its declaration; empty without a key, or if its collation is
 *     not built in
 */
public record Table(String name, List<Column> columns, List<Column> key) {

    static Table read(Connection connection, String name) throws SQLException {
        List<TableColumn> declared = TableColumn.read(connection, name);
        boolean strict = TableColumn.hasStrictAny(connection, name, declared);
        List<String> names =
                declared.stream().map(column -> SqlNames.quote(column.name())).toList();
        List<Collation> collations = Collation.of(connection, SqlNames.quote(name), names);
        List<Column> columns = new ArrayList<>();
        for (TableColumn column : declared) {
            Affinity affinity = Affinity.of(column.type(), strict);
            Collation collation = collations.get(columns.size());
            columns.add(new Column(column.name(), affinity, collation, column.generated(), TimeType.of(column.type())));
        }
        List<Column> key = TableColumn.primaryKey(declared).stream()
                .map(part -> columns.get(declared.indexOf(part)))
                .toList();
        boolean isComparable = key.stream().noneMatch(part -> part.collation() == Collation.UNKNOWN);
        return new Table(name, List.copyOf(columns), isComparable ? key : List.of());
    }
}
