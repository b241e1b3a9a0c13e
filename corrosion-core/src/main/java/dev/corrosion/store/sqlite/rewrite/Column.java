package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.syntax.Expr;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A column of a table, of a view or of a result.
 *
 * @param name in lower case
 * @param declared null unless it is the column of a table itself
 * @param values the expressions of the statement that give its values, one for each SELECT or row of VALUES
 * @param isDirect whether these stand in the result itself, and not in a subquery from which it selects
 */
record Column(String name, ValueType type, @Nullable TableColumn declared, List<Expr> values, boolean isDirect) {

    /** Returns a result as a table, whose columns may have other names. */
    static List<Column> asTable(List<Column> result, List<String> names) {
        List<Column> columns = new ArrayList<>();
        for (Column column : result) {
            String name = columns.size() < names.size() ? SqlNames.lower(names.get(columns.size())) : column.name;
            columns.add(new Column(name, column.type, null, column.values, false));
        }
        return columns;
    }

    /** Returns the expressions that may be replaced without changing more than the result. */
    List<Expr> results() {
        return isDirect ? values : List.of();
    }

    /** Returns the expression of this column in a single SELECT; otherwise null. */
    @Nullable Expr value() {
        return isDirect && values.size() == 1 ? values.get(0) : null;
    }

    boolean isGenerated() {
        return declared != null && declared.generated();
    }

    boolean isKey() {
        return declared != null && declared.key() > 0;
    }
}
