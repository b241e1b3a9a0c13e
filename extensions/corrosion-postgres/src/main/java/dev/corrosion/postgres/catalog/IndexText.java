package dev.corrosion.postgres.catalog;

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

    /** @param sql text in {@code sqlite_schema} */
    static IndexText of(String sql) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
        List<String> columns = new ArrayList<>();
        int depth = 0;
        int from = -1;
        int to = -1;
        for (int at = 0; at < tokens.size(); at++) {
            SqlToken token = tokens.get(at);
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
            if (depth == 1 && from < 0) {
                from = at + 1;
            } else if (depth == 0 && from >= 0) {
                columns.add(text(sql, tokens, from, to < 0 ? at : to));
                int where = at + 1;
                return new IndexText(
                        columns, where + 1 < tokens.size() ? text(sql, tokens, where + 1, tokens.size()) : null);
            } else if (depth == 1 && token.is(",")) {
                columns.add(text(sql, tokens, from, to < 0 ? at : to));
                from = at + 1;
                to = -1;
            } else if (depth == 1 && to < 0 && (token.is("COLLATE") || token.is("ASC") || token.is("DESC"))) {
                to = at;
            }
        }
        return new IndexText(columns, null);
    }

    /** Returns the text of the tokens from one index up to, but without, another. */
    static String text(String sql, List<SqlToken> tokens, int from, int to) {
        return from < to
                ? sql.substring(tokens.get(from).start(), tokens.get(to - 1).end())
                : "";
    }
}
