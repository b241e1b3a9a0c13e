package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Collation;
import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.Table;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Statement that reads the columns by which rows are routed.
 *
 * @param by columns that must equal the parameters
 */
record ColumnLookup(Table table, List<Column> by, List<Column> selected, String sql) {

    /** Stands for a value that is not known. It is not {@link Collation#isExact exact}, so it meets every condition. */
    public static final String UNKNOWN = "\uFFFD";

    /** Longer texts and blobs are read as {@link #UNKNOWN}, which bounds the memory of routing. */
    private static final int MAX_LENGTH = 1024;

    public static ColumnLookup of(Table table, List<Column> by, List<Column> selected) {
        // SQLite would take an unqualified name for a text once its column is dropped.
        StringBuilder sql = new StringBuilder("SELECT 1");
        for (Column column : selected) {
            String name = "t." + SqlNames.quote(column.name());
            sql.append(", iif(length(" + name + ") > " + MAX_LENGTH + ", '" + UNKNOWN + "', " + name + ")");
        }
        sql.append(" FROM " + SqlNames.quote(table.name()) + " t WHERE ")
                .append(by.stream()
                        .map(column -> "t." + SqlNames.quote(column.name()) + " = ?")
                        .collect(Collectors.joining(" AND ")));
        return new ColumnLookup(table, by, selected, sql.toString());
    }

    /** Returns the values of the present row by lower-case column name. */
    public Map<String, @Nullable Object> values(ResultSet row) throws SQLException {
        Map<String, @Nullable Object> values = new HashMap<>(4);
        for (int i = 0; i < selected.size(); i++) {
            values.put(SqlNames.lower(selected.get(i).name()), SqlValues.read(row, i + 2));
        }
        return values;
    }
}
