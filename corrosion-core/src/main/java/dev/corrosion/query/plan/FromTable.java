package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import java.util.List;

/**
 * Table in a FROM clause.
 *
 * @param alias name under which its columns are found
 * @param optional whether it is the right side of a LEFT JOIN, so that NULLs may replace its row
 */
public record FromTable(String alias, Table table, boolean optional) {

    /** Returns its name in {@code ChangedRows}. */
    public String tableName() {
        return SqlNames.lower(table.name());
    }

    List<String> keys() {
        return table.key().stream().map(this::qualified).toList();
    }

    String qualified(Column column) {
        return SqlNames.quote(alias) + "." + SqlNames.quote(column.name());
    }
}
