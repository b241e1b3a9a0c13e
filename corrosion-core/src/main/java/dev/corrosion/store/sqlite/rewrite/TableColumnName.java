package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.store.sqlite.rewrite.Scope.Column;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import org.jspecify.annotations.Nullable;

/**
 * An expression that is only the name of a column.
 *
 * @param table null if the source is a view or a subquery
 */
record TableColumnName(Source source, @Nullable String table, Column column) {

    /** Returns null if these tokens are something else. */
    static @Nullable TableColumnName at(EditedSql sql, Rewrite rewrite, Scope scope, int first, int last) {
        SqlToken name = sql.token(last);
        boolean qualified = last == first + 2 && sql.word(first + 1).equals(".");
        if ((first != last && !qualified) || !name.isName()) {
            return null;
        }
        Column column =
                scope.find(qualified ? SqlNames.lower(sql.token(first).name()) : null, SqlNames.lower(name.name()));
        Source source = column == null ? null : scope.sourceOf(column);
        return column == null || source == null ? null : new TableColumnName(source, rewrite.tableOf(source), column);
    }

    /** Returns whether it belongs to a table, and is declared with a type of dates or times. */
    boolean isTime() {
        return table != null && column.type().time() != null;
    }

    boolean isKey(Rewrite rewrite) {
        return table != null
                && rewrite.schema().columns(table).stream()
                        .anyMatch(declared -> declared.key() > 0 && SqlNames.same(declared.name(), column.name()));
    }

    boolean mayHaveIndex(Rewrite rewrite) {
        if (rewrite.isWrittenRow(source)) {
            return false;
        }
        OldTimesIndex origin = column.type().origin();
        return origin == null
                ? table == null || rewrite.schema().keys(table).isIndexed(column.name())
                : rewrite.schema().keys(origin.table()).isIndexed(origin.column());
    }
}
