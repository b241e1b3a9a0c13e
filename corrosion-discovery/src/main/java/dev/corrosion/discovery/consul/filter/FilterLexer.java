package dev.corrosion.discovery.consul.filter;

import java.util.ArrayList;
import java.util.List;

/** Splits a filter expression into tokens. */
final class FilterLexer {

    enum Kind {
        /** Path of a field, such as {@code Service.Meta["a.b"]}, or a keyword, such as {@code and}. */
        PATH,
        STRING,
        NUMBER,
        /** One of {@code ( ) == !=}. */
        SYMBOL,
        END
    }

    /**
     * A token.
     *
     * @param text value of a string without quotation marks, or the path joined with dots
     * @param path segments of a path; empty for other tokens
     * @param position index of the first character in the expression
     */
    record Token(Kind kind, String text, List<String> path, int position) {

        boolean is(String word) {
            return (kind == Kind.SYMBOL || (kind == Kind.PATH && path.size() == 1)) && text.equals(word);
        }
    }

    private final String text;
    private int index;

    private FilterLexer(String text) {
        this.text = text;
    }

    /** @throws IllegalArgumentException with the position of a syntax error */
    static List<Token> tokens(String text) {
        FilterLexer lexer = new FilterLexer(text);
        List<Token> tokens = new ArrayList<>();
        do {
            tokens.add(lexer.next());
        } while (tokens.get(tokens.size() - 1).kind() != Kind.END);
        return tokens;
    }

    private Token next() {
        while (index < text.length() && Character.isWhitespace(text.charAt(index))) {
            index++;
        }
        int start = index;
        char c = peek();
        if (index == text.length()) {
            return new Token(Kind.END, "end of expression", List.of(), start);
        }
        if (c == '(' || c == ')') {
            index++;
            return new Token(Kind.SYMBOL, String.valueOf(c), List.of(), start);
        }
        if (text.startsWith("==", index) || text.startsWith("!=", index)) {
            index += 2;
            return new Token(Kind.SYMBOL, text.substring(start, index), List.of(), start);
        }
        if (c == '{' || (c == ',' && text.indexOf('{', index) >= 0)) {
            throw syntaxError("any and all are not supported; use 'in' or 'contains'");
        }
        if (c == '"' || c == '`') {
            return new Token(Kind.STRING, string(), List.of(), start);
        }
        if (c == '-' || isDigit(c)) {
            do {
                index++;
            } while (isDigit(peek()) || peek() == '.');
            return new Token(Kind.NUMBER, text.substring(start, index), List.of(), start);
        }
        List<String> path = path();
        return new Token(Kind.PATH, String.join(".", path), path, start);
    }

    private List<String> path() {
        List<String> path = new ArrayList<>();
        path.add(name());
        while (true) {
            if (peek() == '.') {
                index++;
                path.add(name());
            } else if (peek() == '[') {
                index++;
                if (peek() != '"' && peek() != '`') {
                    throw syntaxError("expected a quoted string");
                }
                path.add(string());
                if (peek() != ']') {
                    throw syntaxError("expected ']'");
                }
                index++;
            } else {
                return path;
            }
        }
    }

    private String name() {
        int start = index;
        while (isDigit(peek()) || isLetter(peek()) || (index > start && (peek() == '_' || peek() == '/'))) {
            index++;
        }
        if (index == start) {
            throw syntaxError("expected a name");
        }
        return text.substring(start, index);
    }

    /** Backquoted strings are raw; in double-quoted strings, backslashes are escaped. */
    private String string() {
        char quote = peek();
        int end = text.indexOf(quote, index + 1);
        if (end < 0) {
            throw syntaxError("unterminated string");
        }
        String raw = text.substring(index + 1, end);
        if (quote == '"' && raw.replace("\\\\", "").contains("\\")) {
            throw syntaxError("invalid escape sequence; write backslashes twice, or use `backquotes`");
        }
        index = end + 1;
        return quote == '"' ? raw.replace("\\\\", "\\") : raw;
    }

    private char peek() {
        return index < text.length() ? text.charAt(index) : '\0';
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    private IllegalArgumentException syntaxError(String problem) {
        return FilterParser.syntaxError(problem, index);
    }
}
