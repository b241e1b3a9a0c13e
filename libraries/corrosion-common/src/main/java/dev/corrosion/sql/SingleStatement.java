package dev.corrosion.sql;

import dev.corrosion.CorrosionException;
import java.util.List;

/**
 * SQL text that contains exactly one statement.
 *
 * @param text the statement without the semicolons and comments that follow it
 * @param tokens its tokens, at least one and no semicolon
 */
public record SingleStatement(String text, List<SqlToken> tokens) {

    /**
     * Parses SQL text.
     *
     * @throws MultipleStatementsException if the text contains a second statement
     * @throws CorrosionException if the text contains no statement, or {@link SqlTokenizer#tokenize} rejects it
     */
    public static SingleStatement parse(String sql) {
        List<SqlToken> tokens = CachedSql.of(sql).tokens();
        int end = tokens.size();
        while (end > 0 && tokens.get(end - 1).is(";")) {
            end--;
        }
        if (end == 0) {
            throw new CorrosionException("the SQL statement is empty");
        }
        boolean separated = false;
        for (SqlToken token : tokens.subList(0, end)) {
            if (token.is(";")) {
                separated = true;
            } else if (separated) {
                throw new MultipleStatementsException(sql, token.start());
            }
        }
        return new SingleStatement(sql.substring(0, tokens.get(end - 1).end()), tokens.subList(0, end));
    }
}
