package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import java.util.ArrayList;
import java.util.List;

/**
 * Table in a FROM clause.
 *
 * @param alias name under which its columns are found
 * @param optional whether it is the right side of a LEFT JOIN, so that NULLs may replace its row
 */
public record FromTable(String alias, Table table, boolean optional) {

    /** @throws NotFollowed if the name is not that of a table with a key */
    static FromTable of(DatabaseSchema catalog, String name, String alias, boolean optional) {
        Table table = catalog.table(name).orElseThrow(() -> new NotFollowed(name + " is not a table"));
        if (table.key().isEmpty()) {
            throw new NotFollowed(name + " has no primary key");
        }
        return new FromTable(alias, table, optional);
    }

    /** Returns whether any of the tables has a column of that name. */
    static boolean haveColumn(List<FromTable> sources, String name) {
        return sources.stream().anyMatch(source -> source.table.column(name).isPresent());
    }

    /** Returns the key columns, separated by commas. */
    String keys() {
        return String.join(", ", table.key().stream().map(this::qualified).toList());
    }

    /**
     * Returns the condition for a key.
     *
     * @param firstParameter parameter number of the first column
     */
    public String keyIs(int firstParameter) {
        List<String> conditions = new ArrayList<>();
        for (int i = 0; i < table.key().size(); i++) {
            conditions.add(qualified(table.key().get(i)) + " = ?" + (firstParameter + i));
        }
        return String.join(" AND ", conditions);
    }

    /** Returns its name in {@code ChangedRows}. */
    public String tableName() {
        return SqlNames.lower(table.name());
    }

    private String qualified(KeyColumn column) {
        return SqlNames.quote(alias) + "." + SqlNames.quote(column.name());
    }
}
