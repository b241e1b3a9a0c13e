package dev.corrosion.query.plan;

import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import dev.corrosion.sql.syntax.View;
import java.util.List;

/**
 * A query with its syntax tree. The tree only serves to choose a plan: SQLite decides what the text means, and every piece that is
 * executed is a piece of the original text.
 *
 * @param columns the names that a view gives the columns; otherwise empty
 */
public record ParsedSelect(ParsedSql sql, Select tree, List<String> columns) {

    /** Maximum length of an analysed text, in characters. */
    static final int MAX_LENGTH = 64 * 1024;

    /**
     * Parses a query, or the statement that has created a view.
     *
     * @throws NotFollowed if it has no tree
     */
    public static ParsedSelect parse(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new NotFollowed(NotFollowed.TOO_DEEP);
        }
        try {
            ParsedSql sql = ParsedSql.of(text);
            // The node gives no number to #name, which would then take that of a parameter that a plan adds.
            if (sql.tree().all(Expr.Parameter.class).stream()
                    .anyMatch(one -> !one.text().startsWith("?"))) {
                throw new NotFollowed("it has a parameter without a number");
            }
            if (sql.tree() instanceof View view) {
                return new ParsedSelect(sql, view.select(), view.columns());
            }
            if (sql.tree() instanceof Select select && !sql.isExplained()) {
                return new ParsedSelect(sql, select, List.of());
            }
            throw new NotFollowed("it is not a query");
        } catch (UnknownSyntaxException e) {
            throw new NotFollowed(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the original text of a part. */
    public String text(Node part) {
        return sql.text(part);
    }
}
