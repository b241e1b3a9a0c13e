package dev.corrosion.sql.syntax;

import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Joins the tokens that are one to SQLite: operators of several characters, real numbers, and the rare forms of parameters. */
final class Lexemes {

    private static final Set<String> OPERATORS = Set.of("||", "->", "->>", "<<", ">>", "<=", ">=", "<>", "!=", "==");

    private final String sql;
    private final List<SqlToken> tokens;

    /** The first token that is not part of a lexeme yet. */
    private int at;

    private Lexemes(String sql, List<SqlToken> tokens) {
        this.sql = sql;
        this.tokens = tokens;
    }

    static List<SqlToken> of(String sql, List<SqlToken> tokens) {
        Lexemes lexemes = new Lexemes(sql, tokens);
        List<SqlToken> all = new ArrayList<>(tokens.size());
        while (lexemes.at < tokens.size()) {
            all.add(lexemes.next(tokens.get(lexemes.at++)));
        }
        return all;
    }

    private SqlToken next(SqlToken first) {
        Kind kind = first.kind();
        char c = sql.charAt(first.start());
        int before = at;
        if (kind == Kind.NUMBER || (c == '.' && touches(Kind.NUMBER))) {
            kind = Kind.NUMBER;
            restOfNumber(first);
        } else if (c == '#' && touches(Kind.WORD)) {
            kind = Kind.PARAMETER;
            at++;
        } else if (kind == Kind.SYMBOL && "|-<>!=".indexOf(c) >= 0) {
            while (touches(Kind.SYMBOL) && OPERATORS.contains(sql.substring(first.start(), end() + 1))) {
                at++;
            }
        }
        if (kind == Kind.PARAMETER && c != '?') {
            restOfParameter();
        }
        return at == before ? first : new SqlToken(kind, sql.substring(first.start(), end()), first.start());
    }

    private void restOfNumber(SqlToken first) {
        if (first.text().regionMatches(true, 0, "0x", 0, 2)) {
            return;
        }
        // After the point of 1.e5, the tokenizer has found a word.
        if ((first.is(".") || take(".")) && (touches(Kind.NUMBER) || touches(Kind.WORD))) {
            at++;
        }
        if (sql.regionMatches(true, end() - 1, "e", 0, 1) && (take("+") || take("-")) && touches(Kind.NUMBER)) {
            at++;
        }
    }

    /** SQLite takes the variables of Tcl, as in {@code $a::b(c)}. */
    private void restOfParameter() {
        while (sql.startsWith("::", end())) {
            at += 2;
        }
        if (take("(")) {
            while (at < tokens.size() && !tokens.get(at - 1).is(")")) {
                at++;
            }
        }
    }

    private int end() {
        return tokens.get(at - 1).end();
    }

    /** Returns whether the next token is of this kind, and follows without a space. */
    private boolean touches(Kind kind) {
        return at < tokens.size()
                && tokens.get(at).kind() == kind
                && tokens.get(at).start() == end();
    }

    private boolean take(String symbol) {
        boolean found = touches(Kind.SYMBOL) && tokens.get(at).is(symbol);
        at += found ? 1 : 0;
        return found;
    }
}
