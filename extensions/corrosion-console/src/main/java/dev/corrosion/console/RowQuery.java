package dev.corrosion.console;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.StoredOrder;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Query for the rows of a table.
 *
 * @param key columns of its primary key
 * @param condition condition of the rows; empty for all
 */
record RowQuery(String table, List<String> key, String condition) {

    /** Returns the query as a person would write it. */
    String text() {
        return "SELECT * FROM " + SqlNames.quote(table) + (condition.isEmpty() ? "" : " WHERE " + condition)
                + " ORDER BY " + keys();
    }

    /** Returns the query for one page, with a parameter for each value of the key after which it begins. */
    String page(List<@Nullable Object> after) {
        String rest = "(" + keys() + ") > (" + String.join(", ", Collections.nCopies(key.size(), "?")) + ")";
        String all = after.isEmpty() ? condition : condition.isEmpty() ? rest : "(" + condition + ") AND " + rest;
        return StoredOrder.mark("SELECT * FROM " + SqlNames.quote(table) + (all.isEmpty() ? "" : " WHERE " + all)
                + " ORDER BY " + keys() + " LIMIT " + (Page.SIZE + 1));
    }

    private String keys() {
        return key.stream().map(SqlNames::quote).collect(Collectors.joining(", "));
    }
}
