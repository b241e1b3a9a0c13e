package dev.corrosion.http;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the position of an error in a statement. SQLite reports it only by its C interface. */
final class SqlPlace {

    private static final Pattern INCOMPLETE = Pattern.compile("\\bincomplete input\\b");

    /** Error messages that contain a token of the statement. */
    private static final List<Pattern> NAMING = List.of(
            Pattern.compile("near \"(.+?)\": syntax error"),
            Pattern.compile("no such (?:table|column|function): ([^\\s()]+)"),
            Pattern.compile("has no column named ([^\\s()]+)"),
            Pattern.compile("ambiguous column name: ([^\\s()]+)"));

    private SqlPlace() {}

    /**
     * Returns the position as a prefix for the error message, such as {@code "line 1, column 8: "}. Returns an empty string if the
     * position is ambiguous because the token occurs several times.
     */
    static String before(String sql, String reason) {
        if (INCOMPLETE.matcher(reason).find()) {
            return place(sql, sql.length());
        }
        for (Pattern pattern : NAMING) {
            Matcher naming = pattern.matcher(reason);
            if (naming.find()) {
                String name = naming.group(1).substring(naming.group(1).lastIndexOf('.') + 1);
                List<SqlToken> found = tokens(sql).stream()
                        .filter(token -> token.name().equalsIgnoreCase(name))
                        .toList();
                return found.size() == 1 ? place(sql, found.get(0).start()) : "";
            }
        }
        return "";
    }

    private static List<SqlToken> tokens(String sql) {
        try {
            return SqlTokenizer.tokenize(sql);
        } catch (CorrosionException e) {
            return List.of(); // no tokens, so no position
        }
    }

    private static String place(String sql, int at) {
        int lineStart = sql.lastIndexOf('\n', at - 1) + 1;
        return "line " + SqlTokenizer.line(sql, at) + ", column " + (1 + sql.codePointCount(lineStart, at)) + ": ";
    }
}
