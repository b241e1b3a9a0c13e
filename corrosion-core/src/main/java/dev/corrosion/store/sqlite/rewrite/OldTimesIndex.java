package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.TimeType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A partial index of the rows whose time has an offset, or the plus of a year after 9999. Their texts do not sort near their values,
 * so {@link TimeRanges} must know whether there are any. The index is empty if the column has only the sortable forms, and SQLite
 * keeps it right in whichever way a row is written.
 *
 * <p>A column of another type gets none, since each index of texts would then have a second one.
 */
public record OldTimesIndex(String table, String column) {

    /** Start of the name. */
    public static final String PREFIX = "corrosion_old_times_";

    /** Returns one for each column of a table that is in an index, and whose type has a date. */
    public static List<OldTimesIndex> of(Connection connection, String table, List<TableColumn> columns)
            throws SQLException {
        List<String> dated = columns.stream()
                .filter(column -> TimeType.of(column.type()) != null && TimeType.of(column.type()) != TimeType.TIME)
                .map(column -> SqlNames.lower(column.name()))
                .toList();
        return dated.isEmpty()
                ? List.of()
                : dated.stream()
                        .filter(TableKeys.read(connection, table)::isIndexed)
                        .map(column -> new OldTimesIndex(table, column))
                        .toList();
    }

    public String name() {
        return PREFIX + SqlNames.lower(table) + "." + column;
    }

    public String create() {
        return "CREATE INDEX " + SqlNames.quote(name()) + " ON " + SqlNames.quote(table) + " (" + SqlNames.quote(column)
                + ") WHERE " + rows();
    }

    /** Returns SQL that is true if the index has a row that meets a condition, which gets the name of the column. */
    String probe(UnaryOperator<String> condition) {
        return "EXISTS (SELECT 1 FROM main." + SqlNames.quote(table) + " INDEXED BY " + SqlNames.quote(name())
                + " WHERE " + rows() + " AND " + condition.apply(SqlNames.quote(column)) + ")";
    }

    /** A minus after the date begins an offset, and a plus an offset or a year. */
    private String rows() {
        return "(instr(@, '+') OR instr(substr(@, 11), '-'))".replace("@", SqlNames.quote(column));
    }
}
