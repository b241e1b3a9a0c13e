package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.replica.SchemaChanges;
import dev.corrosion.protocol.TableShape;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives a replicated table any other definition, without its indexes and triggers, during a schema change. What the new
 * table cannot hold is parked, so nothing is lost and no row can make it fail.
 */
final class TableReplacement {

    private TableReplacement() {}

    /**
     * @param shape of the table that {@code sql} creates; null if it has none
     * @param names its wire names
     */
    static void run(
            Connection connection,
            SchemaChanges replication,
            PresentSchema.Item old,
            String name,
            String sql,
            @Nullable TableShape shape,
            WireNames names)
            throws SQLException {
        TableShape before = TableShapes.of(connection, old).orElse(null);
        if (before != null
                && shape != null
                && keepsValues(before, shape)
                && copy(connection, replication, before, shape, sql, names)) {
            replication.refresh(connection, name, names);
        } else {
            remove(connection, replication, old.name());
            PlainSql.execute(connection, sql);
            replication.adopt(connection, name, names);
        }
    }

    /** Parks the content of a table and drops it. */
    static void remove(Connection connection, SchemaChanges replication, String table) throws SQLException {
        replication.parked().parkAll(table);
        replication.drop(connection, table);
        PlainSql.execute(connection, "DROP TABLE " + quote(table));
    }

    /** Returns whether rows can be copied with their clocks in place, which is much faster than merging them again. */
    private static boolean keepsValues(TableShape before, TableShape after) {
        return before.hasRowsOf(after)
                && before.columns().stream().allMatch(old -> after.column(old.name())
                        .map(column -> column.defaultValue().equals(old.defaultValue()))
                        .orElse(true));
    }

    /** Returns false, with nothing changed, if the new table refuses a row. */
    private static boolean copy(
            Connection connection,
            SchemaChanges replication,
            TableShape before,
            TableShape after,
            String sql,
            WireNames names)
            throws SQLException {
        List<String> common = before.columns().stream()
                .map(TableShape.Column::name)
                .filter(column -> after.column(column).isPresent())
                .toList();
        String from = Sql.names(replication.names(before.name()).local(common));
        PlainSql.execute(connection, TableRebuild.create(sql));
        List<String> to = new ArrayList<>(names.local(common));
        TableColumn.read(connection, TableRebuild.NEW).stream()
                .filter(column -> column.hasLocalDefault() && !common.contains(names.wire(column.name())))
                .forEach(column -> to.add(column.name()));
        try {
            PlainSql.execute(
                    connection,
                    "INSERT OR ABORT INTO " + TableRebuild.NEW + " (" + Sql.names(to) + ") SELECT " + from
                            + ", NULL".repeat(to.size() - common.size()) + " FROM " + quote(before.name()));
        } catch (SQLException e) {
            if (!SqlErrors.isCausedByRow(e)) {
                throw e;
            }
            PlainSql.execute(connection, "DROP TABLE " + TableRebuild.NEW);
            return false;
        }
        replication.parked().parkExcept(before.name(), common);
        try {
            PlainSql.execute(connection, TableRebuild.swap(before.name()));
        } finally {
            PlainSql.execute(connection, "PRAGMA legacy_alter_table = OFF");
        }
        return true;
    }
}
