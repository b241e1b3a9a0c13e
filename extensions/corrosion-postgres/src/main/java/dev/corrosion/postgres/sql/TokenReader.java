package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.sql.Token.Kind;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.type.PgException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Reads the tokens of a statement from left to right. */
final class TokenReader {

    private static final int MAX_DEPTH = 200;

    /** Keywords that neither begin an operand nor are an alias without AS. */
    private static final Set<String> RESERVED =
            words("from where group having window order limit offset fetch for union intersect except on using join"
                    + " left right full inner cross natural set returning with tablesample select to into and or then"
                    + " else end when in is as asc desc");

    private final String sql;
    private final List<Token> tokens;
    private int at;
    private int depth;

    TokenReader(String sql, List<Token> tokens) {
        this.sql = sql;
        this.tokens = tokens;
    }

    Token peek() {
        return tokens.get(at);
    }

    Token peek(int ahead) {
        return tokens.get(Math.min(at + ahead, tokens.size() - 1));
    }

    Token next() {
        Token token = tokens.get(at);
        if (token.kind() != Kind.END) {
            at++;
        }
        return token;
    }

    static Set<String> words(String text) {
        return Set.of(text.split(" ", -1));
    }

    boolean atReserved() {
        return peek().kind() == Kind.WORD && RESERVED.contains(peek().text());
    }

    boolean isAtEnd() {
        return peek().kind() == Kind.END;
    }

    /** Returns whether these keywords or symbols follow. */
    boolean at(String... words) {
        for (int i = 0; i < words.length; i++) {
            if (!peek(i).is(words[i])) {
                return false;
            }
        }
        return true;
    }

    boolean atAny(String... words) {
        for (String word : words) {
            if (peek().is(word)) {
                return true;
            }
        }
        return false;
    }

    /** Skips these keywords or symbols if they follow. */
    boolean accept(String... words) {
        if (!at(words)) {
            return false;
        }
        at += words.length;
        return true;
    }

    void expect(String... words) {
        for (String word : words) {
            if (!accept(word)) {
                throw unexpected();
            }
        }
    }

    /** Returns a name, which may be a keyword. */
    String name() {
        if (!peek().isName()) {
            throw unexpected();
        }
        return next().text();
    }

    String text() {
        if (peek().kind() != Kind.TEXT) {
            throw unexpected();
        }
        return next().text();
    }

    void expectEnd() {
        if (!isAtEnd()) {
            throw unexpected();
        }
    }

    /** Returns the error for the next token. */
    PgException unexpected() {
        Token token = peek();
        return new PgException(
                "42601",
                token.kind() == Kind.END
                        ? "syntax error at end of input"
                        : "syntax error at or near \"" + sql.substring(token.start(), token.end()) + '"');
    }

    /** Reads one of some keywords or sequences of keywords, and returns it. */
    String oneOf(String... choices) {
        for (String choice : choices) {
            if (accept(choice.split(" ", -1))) {
                return choice;
            }
        }
        throw unexpected();
    }

    /** Reads items with commas between them. */
    <T> List<T> list(Supplier<T> item) {
        List<T> items = new ArrayList<>();
        do {
            items.add(item.get());
        } while (accept(","));
        return items;
    }

    /** Reads the closing parenthesis after something. */
    <T> T closed(T read) {
        expect(")");
        return read;
    }

    /** Reads names in parentheses, if any follow. */
    List<String> names() {
        return accept("(") ? closed(list(this::name)) : List.of();
    }

    /** Begins a nested expression or query. */
    void descend() {
        Errors.require(
                ++depth <= MAX_DEPTH, "54001", "the statement is nested more than " + MAX_DEPTH + " levels deep");
    }

    void ascend() {
        depth--;
    }
}
