package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import dev.corrosion.sql.SqlToken.Kind;
import java.util.Set;

/**
 * Keeps searches that ignore case fast. Our {@code upper} and {@code lower} are calls into Java, which take ten times as long as
 * SQLite's. So {@code upper(name) = ?} and {@code upper(name) LIKE ?} get a condition before them with which SQLite alone rules out the
 * rows that have only ASCII. The comparison itself stays, for its index.
 */
final class CaseFilters {

    private static final Set<String> BEFORE = words("WHERE ON AND OR NOT (");
    private static final Set<String> AFTER = words("AND OR GROUP ORDER LIMIT UNION RETURNING");

    /** With these, parameters and texts, the other side is the same for all rows and each time. */
    private static final Set<String> CONSTANT = words("UPPER LOWER CONCAT REPLACE TRIM ESCAPE || ( ) ,");

    private CaseFilters() {}

    /** Is called just after a call of {@code upper} or {@code lower}, which begins at {@code first}. */
    static void add(EditedSql sql, int first, Operand argument) {
        int operator = sql.at;
        boolean like = sql.is("LIKE");
        if (!(like || sql.is("=")) || first == 0 || !BEFORE.contains(sql.word(first - 1)) || !isColumn(sql, argument)) {
            return;
        }
        int last = sql.find(AFTER) - 1;
        for (int i = operator + 1, depth = 0; i <= last; i++) {
            Kind kind = sql.token(i).kind();
            depth += sql.word(i).equals("(") ? 1 : sql.word(i).equals(")") ? -1 : 0;
            boolean constant = kind == Kind.WORD
                    ? sql.word(i).equals("ESCAPE")
                            || (CONSTANT.contains(sql.word(i))
                                    && sql.word(i + 1).equals("("))
                    : kind == Kind.PARAMETER || kind == Kind.LITERAL || CONSTANT.contains(sql.word(i));
            if (!constant || (depth == 0 && sql.word(i).equals(","))) {
                return;
            }
        }
        if (last > operator) {
            String text = "CAST(" + argument.number(sql) + " AS TEXT)";
            String ascii = text + (like ? " " : " COLLATE NOCASE ") + sql.text(operator, last);
            sql.replace(
                    first,
                    last,
                    "((length(" + argument.number(sql) + ") <> octet_length(" + argument.number(sql) + ") OR " + ascii
                            + ") AND " + sql.text(first, last) + ")");
        }
    }

    private static boolean isColumn(EditedSql sql, Operand value) {
        return sql.token(value.last()).isName()
                && (value.first() == value.last()
                        || (value.first() + 2 == value.last()
                                && sql.word(value.first() + 1).equals(".")));
    }
}
