package dev.corrosion.postgres.sql;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.sql.Token.Kind;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.sql.SqlNames;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** Splits a text into the tokens of PostgreSQL, without spaces and comments. */
final class Lexer {

    private static final String OPERATORS = "+-*/<>=~!@#%^&|`?";

    /** An operator of several characters ends with + or - only if it has one of these. */
    private static final String BEFORE_SIGN = "~!@#%^&|`?";

    private static final int TOKEN_BYTES = 80;

    private final String sql;
    private final List<Token> tokens = new ArrayList<>();
    private int at;

    private Lexer(String sql) {
        this.sql = sql;
    }

    /**
     * Returns the tokens, of which the last is {@link Kind#END}.
     *
     * @throws PgException if a text, name or comment is not terminated
     */
    static List<Token> tokenize(String sql) {
        Lexer lexer = new Lexer(sql);
        HeapMeter meter = new HeapMeter();
        while (lexer.at < sql.length()) {
            meter.allocated(TOKEN_BYTES);
            lexer.next();
        }
        lexer.tokens.add(new Token(Kind.END, "end of input", sql.length(), sql.length()));
        return lexer.tokens;
    }

    private void next() {
        char c = sql.charAt(at);
        char after = at + 1 < sql.length() ? sql.charAt(at + 1) : ' ';
        if (isSpace(c)) {
            at++;
        } else if (c == '-' && after == '-') {
            int end = sql.indexOf('\n', at);
            at = end < 0 ? sql.length() : end;
        } else if (c == '/' && after == '*') {
            skipComment();
        } else if (c == '\'') {
            text(at, at, false);
        } else if (after == '\'' && "eEbBxXnN".indexOf(c) >= 0) {
            prefixed(Character.toLowerCase(c));
        } else if ((c == 'u' || c == 'U')
                && after == '&'
                && at + 2 < sql.length()
                && "'\"".indexOf(sql.charAt(at + 2)) >= 0) {
            unicode();
        } else if (c == '"') {
            name(at, at);
        } else if (c == '$') {
            dollar(after);
        } else if (isDigit(c) || (c == '.' && isDigit(after))) {
            number();
        } else if (isNameStart(c)) {
            int start = at;
            while (at < sql.length()
                    && (isNameStart(sql.charAt(at)) || isDigit(sql.charAt(at)) || sql.charAt(at) == '$')) {
                at++;
            }
            add(Kind.WORD, SqlNames.lower(sql.substring(start, at)), start); // PostgreSQL too folds only A to Z
        } else {
            symbol(c, after);
        }
    }

    private void symbol(char c, char after) {
        int start = at;
        if ((c == ':' && (after == ':' || after == '=')) || (c == '=' && after == '>')) {
            at += 2;
            add(Kind.OPERATOR, sql.substring(start, at), start);
        } else if ("()[],;:.".indexOf(c) >= 0) {
            at++;
            add(Kind.SYMBOL, String.valueOf(c), start);
        } else if (OPERATORS.indexOf(c) >= 0) {
            operator();
        } else {
            throw new PgException("42601", "syntax error at or near \"" + c + '"');
        }
    }

    private void operator() {
        int start = at;
        while (at < sql.length()
                && OPERATORS.indexOf(sql.charAt(at)) >= 0
                && !sql.startsWith("--", at)
                && !sql.startsWith("/*", at)) {
            at++;
        }
        while (at - start > 1
                && (sql.charAt(at - 1) == '+' || sql.charAt(at - 1) == '-')
                && sql.substring(start, at).chars().noneMatch(c -> BEFORE_SIGN.indexOf(c) >= 0)) {
            at--;
        }
        String text = sql.substring(start, at);
        add(Kind.OPERATOR, text.equals("!=") ? "<>" : text, start);
    }

    private void skipComment() {
        int depth = 0;
        int start = at;
        do {
            if (sql.startsWith("/*", at)) {
                depth++;
                at += 2;
            } else if (sql.startsWith("*/", at)) {
                depth--;
                at += 2;
            } else if (at++ >= sql.length()) {
                throw unterminated("/* comment", start);
            }
        } while (depth > 0);
    }

    private void prefixed(char prefix) {
        int start = at++;
        switch (prefix) {
            case 'e' -> text(start, at, true);
            case 'n' -> text(start, at, false);
            default -> throw new PgException("0A000", "bit strings are not supported; write bytes as '\\x1f'::bytea");
        }
    }

    /** Reads a text whose quote is at {@code quote}. Two texts on different lines are one. */
    private void text(int start, int quote, boolean escapes) {
        StringBuilder text = new StringBuilder();
        int open = quote;
        while (open >= 0) {
            at = open + 1;
            while (true) {
                if (at >= sql.length()) {
                    throw unterminated("quoted string", start);
                }
                char c = sql.charAt(at++);
                if (c == '\'' && at < sql.length() && sql.charAt(at) == '\'') {
                    at++;
                } else if (c == '\'') {
                    break;
                } else if (c == '\\' && escapes) {
                    at = Escapes.read(sql, at, text);
                    continue;
                }
                text.append(c);
            }
            open = continued();
        }
        add(Kind.TEXT, text.toString(), start);
    }

    /** Returns the quote of the text that continues this one on another line, or -1. */
    private int continued() {
        int next = at;
        boolean newLine = false;
        while (next < sql.length() && isSpace(sql.charAt(next))) {
            newLine |= sql.charAt(next) == '\n' || sql.charAt(next) == '\r';
            next++;
        }
        return newLine && next < sql.length() && sql.charAt(next) == '\'' ? next : -1;
    }

    private void name(int start, int quote) {
        StringBuilder name = new StringBuilder();
        at = quote + 1;
        while (true) {
            int end = sql.indexOf('"', at);
            if (end < 0) {
                throw unterminated("quoted identifier", start);
            }
            name.append(sql, at, end);
            at = end + 1;
            if (at >= sql.length() || sql.charAt(at) != '"') {
                break;
            }
            name.append('"');
            at++;
        }
        Errors.require(!name.isEmpty(), "42601", "a quoted name is empty");
        add(Kind.QUOTED, name.toString(), start);
    }

    /** Reads {@code U&'..'} or {@code U&".."}. */
    private void unicode() {
        int start = at;
        boolean isText = sql.charAt(at + 2) == '\'';
        if (isText) {
            text(start, at + 2, false);
        } else {
            name(start, at + 2);
        }
        Token raw = tokens.remove(tokens.size() - 1);
        add(raw.kind(), Escapes.unicode(raw.text()), start);
    }

    private void dollar(char after) {
        int start = at;
        if (isDigit(after)) {
            at++;
            while (at < sql.length() && isDigit(sql.charAt(at))) {
                at++;
            }
            add(Kind.PARAMETER, sql.substring(start + 1, at), start);
            return;
        }
        int tagEnd = at + 1;
        while (tagEnd < sql.length() && (isNameStart(sql.charAt(tagEnd)) || isDigit(sql.charAt(tagEnd)))) {
            tagEnd++;
        }
        if (tagEnd >= sql.length() || sql.charAt(tagEnd) != '$') {
            throw new PgException("42601", "syntax error at or near \"$\"");
        }
        String tag = sql.substring(at, tagEnd + 1);
        int end = sql.indexOf(tag, tagEnd + 1);
        if (end < 0) {
            throw unterminated("dollar-quoted string", start);
        }
        at = end + tag.length();
        add(Kind.TEXT, sql.substring(tagEnd + 1, end), start);
    }

    private void number() {
        int start = at;
        if (sql.charAt(at) == '0' && at + 2 < sql.length() && "xXoObB".indexOf(sql.charAt(at + 1)) >= 0) {
            char base = Character.toLowerCase(sql.charAt(at + 1));
            int radix = base == 'x' ? 16 : base == 'o' ? 8 : 2;
            at += 2;
            digits(radix);
            String digits = sql.substring(start + 2, at).replace("_", "");
            if (digits.isEmpty()) {
                throw new PgException("42601", "invalid integer at or near \"" + sql.substring(start, at) + '"');
            }
            requireEnd(start);
            add(Kind.NUMBER, new BigInteger(digits, radix).toString(), start);
            return;
        }
        digits(10);
        if (at < sql.length() && sql.charAt(at) == '.' && !sql.startsWith("..", at)) {
            at++;
            digits(10);
        }
        if (at < sql.length() && (sql.charAt(at) == 'e' || sql.charAt(at) == 'E')) {
            at++;
            if (at < sql.length() && (sql.charAt(at) == '+' || sql.charAt(at) == '-')) {
                at++;
            }
            if (at >= sql.length() || !isDigit(sql.charAt(at))) {
                throw new PgException(
                        "42601", "trailing junk after numeric literal at or near \"" + sql.substring(start, at) + '"');
            }
            digits(10);
        }
        requireEnd(start);
        add(Kind.NUMBER, sql.substring(start, at).replace("_", ""), start);
    }

    private void digits(int radix) {
        while (at < sql.length()
                && ((sql.charAt(at) < 0x80 && Character.digit(sql.charAt(at), radix) >= 0)
                        || (sql.charAt(at) == '_' && at + 1 < sql.length() && isDigit(sql.charAt(at + 1))))) {
            at++;
        }
    }

    private void requireEnd(int start) {
        if (at < sql.length() && isNameStart(sql.charAt(at))) {
            throw new PgException(
                    "42601", "trailing junk after numeric literal at or near \"" + sql.substring(start, at + 1) + '"');
        }
    }

    private void add(Kind kind, String text, int start) {
        if (text.indexOf('\0') >= 0) {
            throw new PgException("22021", "invalid byte sequence for encoding \"UTF8\": 0x00");
        }
        tokens.add(new Token(kind, text, start, at));
    }

    private static PgException unterminated(String what, int start) {
        return new PgException("42601", "unterminated " + what + " at character " + (start + 1));
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == '\n' || c == '\t' || c == '\r' || c == '\f' || c == 0x0B;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isNameStart(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80;
    }
}
