package dev.corrosion.sql;

import static dev.corrosion.sql.SqlToken.isAt;

import dev.corrosion.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Declares the escape character for the patterns of Spring Data JDBC. Its dialects choose that character, but cannot add an ESCAPE to
 * the SQL, and SQLite has no default. So ours chooses one that is in no text, and a LIKE whose pattern has it gets an ESCAPE.
 */
public final class LikeEscape {

    /** A noncharacter, which Unicode reserves for use within a program. */
    public static final char MARK = '\uFDD0';

    private LikeEscape() {}

    public static boolean isIn(List<@Nullable Object> values) {
        for (Object value : values) {
            if (value instanceof String text && text.indexOf(MARK) >= 0) {
                return true;
            }
        }
        return false;
    }

    /** Completes each {@code LIKE ?} and {@code LIKE UPPER(?)}. It gets a backslash, since SQLite uses an index only with ASCII there. */
    public static Statement declare(String sql, List<@Nullable Object> given) {
        List<SqlToken> tokens = SqlTokenizer.tokenize(sql);
        ParameterNumbers numbers = ParameterNumbers.ofSqlite(tokens);
        List<@Nullable Object> values = new ArrayList<>(given);
        StringBuilder text = new StringBuilder(sql);
        for (int i = tokens.size() - 1; i > 0; i--) {
            int index = tokens.get(i).is("?") ? numbers.at(i) - 1 : values.size();
            boolean upper = isAt(tokens, i - 2, "UPPER") && isAt(tokens, i - 1, "(") && isAt(tokens, i + 1, ")");
            int last = upper ? i + 1 : i;
            if (index < values.size()
                    && values.get(index) instanceof String pattern
                    && pattern.indexOf(MARK) >= 0
                    && isAt(tokens, upper ? i - 3 : i - 1, "LIKE")
                    && !isAt(tokens, last + 1, "ESCAPE")
                    && !isAt(tokens, last + 1, "|")) {
                values.set(index, pattern.replace("\\", "\\\\").replaceAll("(?s)" + MARK + "(.)", "\\\\$1"));
                text.insert(tokens.get(last).end(), " ESCAPE '\\'");
            }
        }
        return new Statement(text.toString(), values, Map.of());
    }
}
