package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.SqlToken;
import java.util.List;
import java.util.Optional;

/** Tells which statements differ only in values that are written into them, so that each of them need not be read anew. */
public final class Shapes {

    /** Each number with no more digits is an INTEGER. */
    private static final int SHORT_DIGITS = 18;

    private Shapes() {}

    /** Returns a text that two statements share only if their literals have the same types and scales, and all else is equal; none without literals. */
    public static Optional<String> of(String sql) {
        StringBuilder shape = new StringBuilder();
        int copied = 0;
        List<SqlToken> tokens = CachedSql.of(sql).storedTokens();
        for (int i = 0; i < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            if (token.kind() == SqlToken.Kind.LITERAL) {
                shape.append(sql, copied, sql.indexOf('\'', token.start())).append("''");
                copied = token.end();
            } else if (token.kind() == SqlToken.Kind.NUMBER) {
                shape.append(sql, copied, token.start()).append(ofNumber(sql, token));
                copied = token.end();
            }
        }
        return copied == 0 ? Optional.empty() : Optional.of(shape + sql.substring(copied));
    }

    private static String ofNumber(String sql, SqlToken token) {
        String text = token.text();
        int start = token.start();
        boolean isKept = text.length() > SHORT_DIGITS
                || sql.regionMatches(true, start - 2, "e-", 0, 2)
                || sql.regionMatches(true, start - 2, "e+", 0, 2);
        String digit = "0";
        for (int i = 0; i < text.length(); i++) {
            isKept |= text.charAt(i) > '9' || text.charAt(i) < '0';
            digit = text.charAt(i) == '0' ? digit : "1";
        }
        return isKept ? text : digit.repeat(sql.startsWith(".", start - 1) ? text.length() : 1);
    }
}
