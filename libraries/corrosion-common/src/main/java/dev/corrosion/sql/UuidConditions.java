package dev.corrosion.sql;

import dev.corrosion.sql.SqlToken.Kind;
import java.util.List;
import java.util.Set;

/**
 * Rewrites conditions so that they match a UUID stored as text or as the 16 bytes that Hibernate writes by default:
 * {@code id = ?} becomes {@code id IN (text, bytes)}, which can use an index as well.
 */
public final class UuidConditions {

    private static final Set<String> CLAUSES =
            Set.of("SELECT", "SET", "VALUES", "WHERE", "ON", "HAVING", "FROM", "RETURNING");
    private static final Set<String> CONDITIONS = Set.of("WHERE", "ON", "HAVING");

    /** Tokens that may follow a comparison that is a complete condition. */
    private static final Set<String> ENDS = Set.of(
            ")",
            "AND",
            "OR",
            "ORDER",
            "GROUP",
            "LIMIT",
            "HAVING",
            "RETURNING",
            "UNION",
            "EXCEPT",
            "INTERSECT",
            "JOIN",
            "LEFT",
            "INNER",
            "CROSS",
            "WHERE",
            "WINDOW");

    private UuidConditions() {}

    /**
     * Returns the statement with rewritten conditions.
     *
     * @param uuids numbers of the parameters that are UUIDs, starting at 1
     */
    public static String matchBothForms(String sql, Set<Integer> uuids) {
        if (uuids.isEmpty()) {
            return sql;
        }
        List<SqlToken> tokens = SqlTokenizer.tokenize(sql);
        StringBuilder text = new StringBuilder();
        boolean condition = false;
        int copied = 0;
        int last = 0;
        for (int i = 0; i < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            if (token.kind() != Kind.PARAMETER) {
                condition = CLAUSES.stream().anyMatch(token::is)
                        ? CONDITIONS.stream().anyMatch(token::is)
                        : condition;
                continue;
            }
            if (!token.text().startsWith("?")) {
                return sql; // SQLite numbers named parameters itself
            }
            last = token.text().length() > 1 ? Integer.parseInt(token.text().substring(1)) : last + 1;
            String one = "?" + last;
            String both = one + ", unhex(" + one + ", '-')";
            boolean equality = condition && uuids.contains(last) && isEquality(tokens, i);
            int from = equality ? tokens.get(i - 1).start() : token.start();
            text.append(sql, copied, from)
                    .append(equality ? " IN (" + both + ")" : uuids.contains(last) && isListed(tokens, i) ? both : one);
            copied = token.end();
        }
        return text.append(sql, copied, sql.length()).toString();
    }

    private static boolean isEquality(List<SqlToken> tokens, int i) {
        return i > 1
                && tokens.get(i - 1).is("=")
                && Set.of("=", "<", ">", "!").stream().noneMatch(tokens.get(i - 2)::is)
                && (i + 1 == tokens.size() || ENDS.stream().anyMatch(tokens.get(i + 1)::is));
    }

    /** Returns whether the parameter is in a list such as {@code IN (?, ?)}. */
    private static boolean isListed(List<SqlToken> tokens, int i) {
        int at = i;
        while (at > 0
                && (tokens.get(at).kind() == Kind.PARAMETER || tokens.get(at).is(","))) {
            at--;
        }
        return at > 0 && tokens.get(at).is("(") && tokens.get(at - 1).is("IN");
    }
}
