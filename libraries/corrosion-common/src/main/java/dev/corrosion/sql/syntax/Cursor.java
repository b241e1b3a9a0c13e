package dev.corrosion.sql.syntax;

import dev.corrosion.sql.ParameterNumbers;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import dev.corrosion.sql.SqlTokenizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The place of the parsers in a text, and SQLite's rules for names. Most keywords are also names wherever they cannot be keywords, so a
 * parser tries the keywords first.
 */
final class Cursor {

    /** Bounds the recursion of the parsers, of which a level can take more than 1 KiB of the stack. */
    static final int MAX_NESTING = 200;

    /** Bounds the recursion of those who read the tree. A chain of operators is as high as it is long, and SQLite allows 1000. */
    static final int MAX_HEIGHT = 1000 + MAX_NESTING;

    static final Set<String> JOIN_WORDS = words("CROSS FULL INNER LEFT NATURAL OUTER RIGHT");

    private static final Set<String> RESERVED = words("ADD ALL ALTER AND AS AUTOINCREMENT BETWEEN CASE CHECK COLLATE"
            + " COMMIT CONSTRAINT CREATE DEFAULT DEFERRABLE DELETE DISTINCT DROP ELSE ESCAPE EXCEPT EXISTS FOREIGN FROM"
            + " GROUP HAVING IN INDEX INSERT INTERSECT INTO IS ISNULL JOIN LIMIT NOT NOTHING NOTNULL NULL ON OR ORDER"
            + " PRIMARY REFERENCES RETURNING SELECT SET TABLE THEN TO TRANSACTION UNION UNIQUE UPDATE USING VALUES WHEN"
            + " WHERE");

    /** The other keywords. The parsers find no word that is missing here. */
    private static final Set<String> UNRESERVED =
            words("ABORT ASC BY CAST CONFLICT CURRENT CURRENT_DATE CURRENT_TIME CURRENT_TIMESTAMP DESC DO END EXCLUDE"
                    + " EXPLAIN FAIL FILTER FIRST FOLLOWING GLOB GROUPS IGNORE INDEXED LAST LIKE MATCH MATERIALIZED NO NULLS"
                    + " OFFSET OTHERS OVER PARTITION PLAN PRECEDING QUERY RAISE RANGE RECURSIVE REGEXP REPLACE ROLLBACK ROW"
                    + " ROWS TIES UNBOUNDED VIEW WINDOW WITH");

    /** A hash table that ignores case, so that no word is copied to look it up. */
    private static final @Nullable String[] KEYWORDS = new String[32 * 32];

    static {
        for (Set<String> some : List.of(JOIN_WORDS, RESERVED, UNRESERVED)) {
            some.forEach(word -> KEYWORDS[place(word)] = word.intern());
        }
    }

    private final String sql;
    private final List<SqlToken> tokens;

    /** For each token, a keyword in upper case or a symbol; otherwise empty. */
    private final String[] words;

    private final ParameterNumbers numbers;

    /** Those that have been read. */
    final List<Expr.Parameter> parameters = new ArrayList<>();

    private int at;
    private int nesting;

    /** The level of the deepest node in the part that is being parsed. */
    private int deepest;

    Cursor(String sql, List<SqlToken> tokens) {
        this.sql = sql;
        this.tokens = Lexemes.of(sql, tokens);
        this.numbers = ParameterNumbers.ofSqlite(this.tokens);
        this.words = new String[this.tokens.size()];
        for (int i = 0; i < words.length; i++) {
            SqlToken token = this.tokens.get(i);
            words[i] = switch (token.kind()) {
                case WORD -> Objects.requireNonNullElse(KEYWORDS[place(token.text())], "");
                case SYMBOL, SEMICOLON -> token.text();
                default -> "";
            };
        }
    }

    static Set<String> words(String all) {
        return Set.of(all.split(" ", -1));
    }

    /** Returns where a keyword is in the table, or else an empty place. The two cases of a letter differ by 32. */
    private static int place(String word) {
        int place = (word.charAt(0) % 32) * 32 + word.charAt(word.length() - 1) % 32;
        while (KEYWORDS[place] != null && !SqlNames.same(word, KEYWORDS[place])) {
            place = (place + 1) % KEYWORDS.length;
        }
        return place;
    }

    /** Returns the keyword in upper case or the symbol that comes so many tokens after the next; otherwise an empty text. */
    String word(int ahead) {
        return at + ahead < words.length ? words[at + ahead] : "";
    }

    String word() {
        return word(0);
    }

    boolean is(String word) {
        return word().equals(word);
    }

    boolean is(Kind kind) {
        return at < words.length && tokens.get(at).kind() == kind;
    }

    /** Reads the parameter that comes next. */
    Expr.Parameter parameter() {
        SqlToken token = tokens.get(at);
        Expr.Parameter read = new Expr.Parameter(new Span(token.start(), token.end()), token.text(), numbers.at(at++));
        parameters.add(read);
        return read;
    }

    boolean isAtEnd() {
        return at == words.length;
    }

    SqlToken next() throws UnknownSyntaxException {
        if (isAtEnd()) {
            throw unexpected();
        }
        return tokens.get(at++);
    }

    boolean take(String word) {
        boolean found = is(word);
        at += found ? 1 : 0;
        return found;
    }

    /** Takes both words or none. */
    boolean take(String word, String second) {
        boolean found = is(word) && word(1).equals(second);
        at += found ? 2 : 0;
        return found;
    }

    void expect(String word) throws UnknownSyntaxException {
        if (!take(word)) {
            throw unexpected();
        }
    }

    String expect(Set<String> any) throws UnknownSyntaxException {
        if (!any.contains(word())) {
            throw unexpected();
        }
        return words[at++];
    }

    /** Returns whether a name comes so many tokens after the next. A text is a name where no value is possible. */
    boolean isName(int ahead) {
        if (at + ahead >= words.length) {
            return false;
        }
        SqlToken token = tokens.get(at + ahead);
        return switch (token.kind()) {
            case WORD -> !RESERVED.contains(word(ahead));
            case QUOTED -> true;
            case LITERAL -> token.text().charAt(0) == '\'';
            default -> false;
        };
    }

    String name() throws UnknownSyntaxException {
        if (!isName(0)) {
            throw unexpected();
        }
        SqlToken token = next();
        return token.kind() == Kind.LITERAL ? SqlNames.textOf(token.text()) : token.name();
    }

    /** Reads names in parentheses; none if no parenthesis follows. */
    List<String> names() throws UnknownSyntaxException {
        if (!take("(")) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        do {
            names.add(name());
        } while (take(","));
        expect(")");
        return List.copyOf(names);
    }

    /** Reads the alias of a column or table, if there is one. */
    @Nullable String alias() throws UnknownSyntaxException {
        boolean follows =
                take("AS") || (isName(0) && !JOIN_WORDS.contains(word()) && !is("INDEXED") && !isWindowClause());
        return follows ? name() : null;
    }

    boolean isWindowClause() {
        return is("WINDOW") && isName(1) && word(2).equals("AS");
    }

    /** Returns the offset of the next token. */
    int start() {
        return isAtEnd() ? sql.length() : tokens.get(at).start();
    }

    /** Returns the span from an offset to the last token that was read. */
    Span since(int start) {
        return new Span(start, Math.max(start, tokens.get(at - 1).end()));
    }

    String textSince(int start) {
        return sql.substring(start, since(start).end());
    }

    /** Begins a part that may contain its own kind. Returns the argument for {@link #leave}. */
    int enter() throws UnknownSyntaxException {
        if (++nesting > MAX_NESTING) {
            throw tooDeep();
        }
        int before = deepest;
        deepest = nesting;
        return before;
    }

    /** Records that all of the present part becomes an operand. */
    void wrap() throws UnknownSyntaxException {
        if (++deepest > MAX_HEIGHT) {
            throw tooDeep();
        }
    }

    void leave(int before) {
        nesting--;
        deepest = Math.max(deepest, before);
    }

    private static UnknownSyntaxException tooDeep() {
        return new UnknownSyntaxException(UnknownSyntaxException.TOO_DEEP);
    }

    UnknownSyntaxException unexpected() {
        int column = start() - sql.lastIndexOf('\n', start() - 1);
        return new UnknownSyntaxException(
                "its syntax is not known at line " + SqlTokenizer.line(sql, start()) + ", column " + column);
    }
}
