package dev.corrosion.console;

import dev.corrosion.http.ApiException;
import dev.corrosion.sql.SqlNames;
import java.util.List;

/** Condition that a person has put together from a column, a comparison and a value. */
final class RowFilter {

    private RowFilter() {}

    /**
     * Returns the condition in SQL, or an empty text without a column.
     *
     * @param columns columns of the table
     * @throws ApiException if the column or the comparison does not exist
     */
    static String of(List<String> columns, String column, String comparison, String value) {
        if (column.isEmpty()) {
            return "";
        }
        if (!columns.contains(column)) {
            throw ApiException.badRequest("the table has no column " + column);
        }
        String name = SqlNames.quote(column);
        return switch (comparison) {
            case "contains" -> TextSearch.sql(name, literal(value));
            case "equal" -> name + " = " + literal(value);
            case "less" -> name + " < " + literal(value);
            case "greater" -> name + " > " + literal(value);
            case "null" -> name + " IS NULL";
            default ->
                throw ApiException.badRequest(
                        "unknown comparison " + comparison + ": must be one of contains, equal, less, greater, null");
        };
    }

    /** Returns a text literal. SQLite converts it to a number if the column is one of numbers. */
    private static String literal(String value) {
        if (value.indexOf('\0') >= 0) {
            throw ApiException.badRequest("the value must not contain the character NUL");
        }
        return SqlNames.literal(value);
    }
}
