package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.NodeSchema.Check;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a CREATE TABLE statement says and no pragma reports: CHECK constraints and the expressions of computed columns. */
final class TableText {

    private final String sql;
    private final List<SqlToken> tokens;
    private final List<String> columns;
    private final Map<String, String> computed = new HashMap<>();
    private final List<Check> checks = new ArrayList<>();

    /**
     * Reads a statement.
     *
     * @param sql text in {@code sqlite_schema}
     * @param columns names of the columns in the order of their numbers
     */
    TableText(String sql, List<String> columns) {
        this.sql = sql;
        this.tokens = SqlTokenizer.tokenizeStored(sql);
        this.columns = columns;
        read();
    }

    List<Check> checks() {
        return checks;
    }

    /** Returns the expression of a computed column. */
    @Nullable String computed(String column) {
        return computed.get(SqlNames.lower(column));
    }

    private void read() {
        int depth = 0;
        String column = "";
        String constraint = null;
        for (int at = 0; at < tokens.size(); at++) {
            SqlToken token = tokens.get(at);
            if (token.is(")")) {
                depth--;
            } else if (token.is("(")) {
                depth++;
            }
            if (depth != 1) {
                continue;
            }
            boolean expression = at + 1 < tokens.size() && tokens.get(at + 1).is("(");
            if ((token.is("(") || token.is(",")) && at + 1 < tokens.size()) {
                column = SqlNames.lower(tokens.get(at + 1).name());
                constraint = null;
            } else if (token.is("CONSTRAINT") && at + 1 < tokens.size()) {
                constraint = tokens.get(++at).name();
            } else if (expression && token.is("CHECK")) {
                int end = closing(at + 1);
                checks.add(new Check(constraint, IndexText.text(sql, tokens, at + 2, end), read(at + 2, end)));
                constraint = null;
            } else if (expression && token.is("AS")) {
                computed.put(column, IndexText.text(sql, tokens, at + 2, closing(at + 1)));
            }
        }
    }

    /** Returns the index of the parenthesis that closes the one at an index. */
    private int closing(int open) {
        int depth = 0;
        for (int at = open; at < tokens.size(); at++) {
            depth += tokens.get(at).is("(") ? 1 : tokens.get(at).is(")") ? -1 : 0;
            if (depth == 0) {
                return at;
            }
        }
        return tokens.size();
    }

    /** Returns the numbers of the columns that are named in an expression. */
    private List<Integer> read(int from, int to) {
        List<Integer> numbers = new ArrayList<>();
        for (int column = 0; column < columns.size(); column++) {
            String name = columns.get(column);
            if (tokens.subList(from, to).stream()
                    .anyMatch(token -> token.kind() != SqlToken.Kind.LITERAL && SqlNames.same(token.name(), name))) {
                numbers.add(column + 1);
            }
        }
        return numbers;
    }
}
