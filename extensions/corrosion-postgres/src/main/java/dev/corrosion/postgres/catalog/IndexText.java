package dev.corrosion.postgres.catalog;

import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a CREATE INDEX statement says and no pragma reports.
 *
 * @param columns texts of the columns, without a collation and direction
 * @param condition condition of a partial index
 */
record IndexText(List<String> columns, @Nullable String condition) {

    private static final List<String> ORDERING = List.of("COLLATE", "ASC", "DESC");

    /** @param sql text in {@code sqlite_schema} */
    static IndexText of(String sql) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
        List<String> columns = new ArrayList<>();
        int open = Nesting.find(tokens, 0, "(");
        for (List<SqlToken> column : Nesting.items(tokens, open)) {
            int end = Nesting.find(column, 0, i -> ORDERING.stream().anyMatch(column.get(i)::is));
            columns.add(text(sql, column, 0, end));
        }
        int afterWhere = Nesting.closing(tokens, open) + 2;
        return new IndexText(columns, afterWhere < tokens.size() ? text(sql, tokens, afterWhere, tokens.size()) : null);
    }

    /** Returns the text of the tokens from one index up to, but without, another. */
    static String text(String sql, List<SqlToken> tokens, int from, int to) {
        return from < to
                ? sql.substring(tokens.get(from).start(), tokens.get(to - 1).end())
                : "";
    }
}
