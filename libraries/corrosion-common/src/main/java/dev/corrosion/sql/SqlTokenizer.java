package dev.corrosion.sql;

import dev.corrosion.CorrosionException;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.SqlToken.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Splits SQL text into tokens as SQLite does, without spaces and comments. Finds statements and parameters, which the
 * driver does not report; the meaning is left to SQLite.
 *
 * <p>Text from users is rejected where SQLite reads something else than people do: SQLite stops at a NUL character and
 * takes an unterminated comment for the rest of the statement, either of which can drop half of a condition, and it
 * reads a no-break space or a typographic quote as part of a name.
 */
public final class SqlTokenizer {

    /** Low quotes, Greek question mark, and full-width parentheses, comma and semicolon. */
    private static final String CONFUSABLES = "\u201A\u201E\u037E\uFF08\uFF09\uFF0C\uFF1B";

    private static final int TOKEN_BYTES = 80;

    /** Half of all tokens have one character. */
    private static final String[] ASCII = IntStream.range(0, 0x80)
            .mapToObj(c -> Character.toString(c).intern())
            .toArray(String[]::new);

    private final HeapMeter meter = new HeapMeter();
    private final String sql;
    private final boolean strict;
    private final Consumer<SqlToken> tokens;
    private int at;

    private SqlTokenizer(String sql, boolean strict, Consumer<SqlToken> tokens) {
        this.tokens = tokens;
        this.sql = sql;
        this.strict = strict;
    }

    /**
     * Splits text from a user, of any number of statements.
     *
     * @throws CorrosionException if a literal, name or comment is not terminated, or a character means something else
     *     to SQLite than to people
     */
    public static List<SqlToken> tokenize(String sql) {
        requireUnambiguous(sql);
        return all(sql, true);
    }

    /** Splits text that SQLite has accepted and stores in {@code sqlite_schema}, without these checks. */
    public static List<SqlToken> tokenizeStored(String sql) {
        return all(sql, false);
    }

    /** Like {@link #tokenizeStored}, without keeping the tokens. */
    public static void forEachStored(String sql, Consumer<SqlToken> action) {
        new SqlTokenizer(sql, false, action).run();
    }

    private static void requireUnambiguous(String sql) {
        int nul = sql.indexOf('\0');
        if (nul >= 0) {
            throw new CorrosionException(
                    "line " + line(sql, nul) + ": the SQL contains a NUL character, at which SQLite stops reading;"
                            + " remove it, or pass the text that contains it as a parameter");
        }
        int surrogate = UnicodeText.indexOfUnpairedSurrogate(sql);
        if (surrogate >= 0) {
            throw new CorrosionException("line " + line(sql, surrogate) + ": the SQL contains an unpaired surrogate"
                    + " (half of a character), which SQLite would read as a question mark");
        }
    }

    private static List<SqlToken> all(String sql, boolean strict) {
        List<SqlToken> tokens = new ArrayList<>(Math.min(sql.length() / 2, 256));
        new SqlTokenizer(sql, strict, tokens::add).run();
        return tokens;
    }

    private void run() {
        while (at < sql.length()) {
            next(sql.charAt(at), at + 1 < sql.length() ? sql.charAt(at + 1) : ' ');
        }
    }

    private void next(char c, char following) {
        if (isSpace(c)) {
            at++;
        } else if (c == '-' && following == '-') {
            int end = sql.indexOf('\n', at);
            at = end < 0 ? sql.length() : end + 1;
        } else if (c == '/' && following == '*') {
            at = commentEnd();
        } else if (c == '\'' || ((c == 'x' || c == 'X') && following == '\'')) {
            add(Kind.LITERAL, quotedEnd(c == '\'' ? at : at + 1, '\''));
        } else if (c == '"' || c == '`' || c == '[') {
            add(Kind.QUOTED, quotedEnd(at, c == '[' ? ']' : c));
        } else if (c == '?') {
            add(Kind.PARAMETER, digitsEnd(at + 1));
        } else if ((c == ':' || c == '@' || c == '$') && isNamePart(following)) {
            add(Kind.PARAMETER, nameEnd());
        } else if (isNamePart(c)) {
            add(c >= '0' && c <= '9' ? Kind.NUMBER : Kind.WORD, nameEnd());
        } else {
            add(c == ';' ? Kind.SEMICOLON : Kind.SYMBOL, at + 1);
        }
    }

    /** SQLite also skips a byte-order mark, unless it is inside a name. */
    private static boolean isSpace(char c) {
        return c == ' ' || c == '\n' || c == '\t' || c == '\r' || c == '\f' || c == '\uFEFF';
    }

    private int commentEnd() {
        int end = sql.indexOf("*/", at + 2);
        if (end < 0 && strict) {
            throw new CorrosionException(
                    "line " + line(sql, at) + ": the comment that starts with /* is not terminated");
        }
        return end < 0 ? sql.length() : end + 2;
    }

    private void add(Kind kind, int end) {
        if (strict) {
            meter.allocated((long) TOKEN_BYTES + end - at);
        }
        char first = sql.charAt(at);
        tokens.accept(
                new SqlToken(kind, end == at + 1 && first < ASCII.length ? ASCII[first] : sql.substring(at, end), at));
        at = end;
    }

    /** A doubled quote is an escaped quote; brackets have no escape. */
    private int quotedEnd(int open, char quote) {
        for (int i = open + 1; i < sql.length(); i++) {
            if (sql.charAt(i) == quote) {
                if (quote != ']' && i + 1 < sql.length() && sql.charAt(i + 1) == quote) {
                    i++;
                } else {
                    return i + 1;
                }
            }
        }
        throw new CorrosionException("line " + line(sql, open) + ": the " + (quote == '\'' ? "text" : "name")
                + " that starts with " + sql.charAt(open) + " is not terminated");
    }

    private int nameEnd() {
        int end = at;
        for (; end < sql.length(); end++) {
            char c = sql.charAt(end);
            if (!isNamePart(c) && end > at) {
                break;
            } else if (c >= 0x80 && strict && isConfusable(c)) {
                throw new CorrosionException(String.format(
                        Locale.ROOT,
                        "line %d: the character U+%04X (%s) is part of a name for SQLite; replace it with the ASCII"
                                + " character, or put the whole name in double quotes",
                        line(sql, end),
                        (int) c,
                        Character.getName(c)));
            }
        }
        return end;
    }

    private int digitsEnd(int from) {
        int end = from;
        while (end < sql.length() && sql.charAt(end) >= '0' && sql.charAt(end) <= '9') {
            end++;
        }
        return end;
    }

    /** Returns whether the character is a space, a quote or invisible, as pasted from web pages and word processors. */
    private static boolean isConfusable(char c) {
        return switch (Character.getType(c)) {
            case Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.CONTROL,
                    Character.INITIAL_QUOTE_PUNCTUATION,
                    Character.FINAL_QUOTE_PUNCTUATION -> true;
            case Character.FORMAT -> c != '\u200C' && c != '\u200D'; // used inside words of some languages
            default -> CONFUSABLES.indexOf(c) >= 0;
        };
    }

    /** SQLite accepts every non-ASCII character in names. */
    private static boolean isNamePart(char c) {
        return c >= 0x80
                || (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '_'
                || c == '$';
    }

    /** Returns the line of an offset, starting at 1. */
    public static int line(String sql, int offset) {
        return 1 + (int) sql.substring(0, offset).chars().filter(c -> c == '\n').count();
    }
}
