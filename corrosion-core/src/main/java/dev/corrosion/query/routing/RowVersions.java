package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Column;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.Keys;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values of a written row before and after its change, as far as routing needs them. Not thread-safe. */
final class RowVersions {

    /** The value of a row that a later transaction has deleted. It meets no condition. */
    static final Object ABSENT = new Object();

    /** One state of a row. */
    interface Version {
        /** Returns a stored value, {@link ColumnLookup#UNKNOWN} or {@link #ABSENT}. */
        @Nullable Object get(Column column) throws SQLException;
    }

    private final WrittenRow row;
    private final @Nullable RoutedColumns routed;
    private final Supplier<Connection> snapshot;
    private final @Nullable Version before;
    private final @Nullable Version after;
    private @Nullable Map<String, @Nullable Object> current;
    private @Nullable ChangedRows changed;

    /** @param routed null if no query has a condition for the table */
    RowVersions(WrittenRow row, @Nullable RoutedColumns routed, Supplier<Connection> snapshot) {
        this.row = row;
        this.routed = routed == null
                        || routed.table().key().size() != row.key().size()
                        || Keys.canonical(routed.table().key(), row.key()) == null
                ? null
                : routed;
        this.snapshot = snapshot;
        this.before = formerVersion();
        this.after = newVersion();
    }

    WrittenRow row() {
        return row;
    }

    /** Returns the change of this row alone, which all queries that it reaches share. */
    ChangedRows changed() {
        if (changed == null) {
            changed = ChangedRows.of(row);
        }
        return changed;
    }

    /** Returns null if the row did not exist, or has kept the values by which it is routed. */
    @Nullable Version before() {
        return before;
    }

    private @Nullable Version formerVersion() {
        RoutedColumns columns = routed;
        if (columns == null) {
            return column -> ColumnLookup.UNKNOWN;
        }
        Map<String, @Nullable Object> former = row.former();
        if ((former != null && former.isEmpty()) || (!row.gone() && !columns.mayChangeWith(row.columns()))) {
            return null;
        }
        return withKey(
                columns,
                column -> former == null
                        ? ColumnLookup.UNKNOWN
                        : former.getOrDefault(SqlNames.lower(column.name()), ColumnLookup.UNKNOWN));
    }

    /** Returns null if the row was deleted, or {@link #before} stands for any row. */
    @Nullable Version after() {
        return after;
    }

    private @Nullable Version newVersion() {
        RoutedColumns columns = routed;
        if (columns == null || row.gone()) {
            return null;
        }
        return withKey(columns, column -> {
            String name = SqlNames.lower(column.name());
            if (row.knows(column)) {
                return row.values().get(name);
            }
            if (current == null) {
                current = columns.read(snapshot.get(), row.key());
            }
            return current.getOrDefault(name, ABSENT);
        });
    }

    private Version withKey(RoutedColumns columns, Version others) {
        return column -> {
            int position = columns.positionInKey(column);
            return position < 0 ? others.get(column) : row.key().get(position);
        };
    }
}
