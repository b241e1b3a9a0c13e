package dev.corrosion.sql.binding;

import dev.corrosion.Statement;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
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
        List<@Nullable Object> values = new ArrayList<>(given);
        NavigableSet<Integer> ends = new TreeSet<>();
        for (Expr.Like like : likes(sql)) {
            Expr pattern = like.pattern() instanceof Expr.Call call
                            && SqlNames.same(call.name(), "upper")
                            && call.arguments().size() == 1
                    ? call.arguments().get(0)
                    : like.pattern();
            if (like.keyword().equals("LIKE")
                    && like.escape() == null
                    && pattern instanceof Expr.Parameter parameter
                    && parameter.text().equals("?")
                    && parameter.number() <= values.size()
                    && values.get(parameter.number() - 1) instanceof String text
                    && text.indexOf(MARK) >= 0) {
                values.set(
                        parameter.number() - 1, text.replace("\\", "\\\\").replaceAll("(?s)" + MARK + "(.)", "\\\\$1"));
                ends.add(like.span().end());
            }
        }
        StringBuilder text = new StringBuilder(sql);
        ends.descendingSet().forEach(end -> text.insert(end, " ESCAPE '\\'"));
        return new Statement(text.toString(), values, Map.of());
    }

    private static List<Expr.Like> likes(String sql) {
        try {
            return ParsedSql.of(sql).tree().all(Expr.Like.class);
        } catch (UnknownSyntaxException e) {
            if (e.isTooDeep()) {
                throw new IllegalArgumentException(
                        "a pattern cannot be bound to this statement, since " + e.getMessage(), e);
            }
            return List.of(); // SQLite reports the error
        }
    }
}
