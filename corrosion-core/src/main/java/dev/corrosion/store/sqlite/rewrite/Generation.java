package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * How SQLite computes a generated column.
 *
 * @param expression with its parentheses
 * @param indexed whether an index has the column
 */
record Generation(String expression, boolean indexed) {

    static Generation read(Connection connection, String table, String column) throws SQLException {
        String select = "SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ? COLLATE NOCASE";
        String expression = "(NULL)";
        for (String sql : PlainSql.texts(connection, select, table)) {
            List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
            for (List<SqlToken> definition : Nesting.items(tokens, Nesting.find(tokens, 0, "("))) {
                int open = Nesting.find(definition, 1, "AS") + 1;
                if (open < definition.size() && SqlNames.same(definition.get(0).name(), column)) {
                    expression = SqlToken.span(sql, definition.subList(open, Nesting.closing(definition, open) + 1));
                }
            }
        }
        String inIndex =
                "SELECT 1 FROM pragma_index_list(?) l, pragma_index_info(l.name) c WHERE c.name = ? COLLATE NOCASE";
        return new Generation(expression, PlainSql.number(connection, inIndex, table, column) == 1);
    }
}
