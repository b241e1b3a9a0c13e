package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.Table;
import dev.corrosion.query.rows.StatementCache;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The columns outside the key by which the rows of a table are routed. Immutable. */
public final class RoutedColumns {

    private final StatementCache statements;
    private final ColumnLookup lookup;

    RoutedColumns(StatementCache statements, Table table, Collection<Column> columns) {
        this.statements = statements;
        List<Column> others =
                columns.stream().filter(column -> !table.key().contains(column)).toList();
        this.lookup = ColumnLookup.of(table, table.key(), others);
    }

    Table table() {
        return lookup.table();
    }

    /** Returns the position of a column in the key, or -1. */
    int positionInKey(Column column) {
        for (int i = 0; i < lookup.by().size(); i++) {
            if (lookup.by().get(i).name().equals(column.name())) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Returns whether a write can change these columns.
     *
     * @param written columns of an update; null for an insert or a delete
     */
    public boolean mayChangeWith(@Nullable Set<String> written) {
        for (Column column : lookup.selected()) {
            if (written == null
                    || column.generated()
                    || written.stream().anyMatch(name -> SqlNames.same(name, column.name()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the values of a row by lower-case column name; empty if there is no such row. */
    public Map<String, @Nullable Object> read(Connection snapshot, List<@Nullable Object> key) throws SQLException {
        try (ResultSet row = statements.of(snapshot).bound(lookup.sql(), key).executeQuery()) {
            return row.next() ? lookup.values(row) : Map.of();
        }
    }
}
