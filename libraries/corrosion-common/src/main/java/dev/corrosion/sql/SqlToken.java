package dev.corrosion.sql;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Token of a SQL text.
 *
 * @param kind type of the token
 * @param text text as written
 * @param start offset of its first character in the SQL text
 */
public record SqlToken(Kind kind, String text, int start) {

    /** Types of tokens, as far as callers need to distinguish them. */
    public enum Kind {
        /** Keyword or unquoted name. */
        WORD,
        /** Name in double quotes, back quotes or brackets. */
        QUOTED,
        /** Text or blob literal. */
        LITERAL,
        NUMBER,
        /** {@code ?}, {@code ?1}, {@code :name}, {@code @name} or {@code $name}. */
        PARAMETER,
        /** End of a statement. */
        SEMICOLON,
        /** Any other character. */
        SYMBOL
    }

    /** Returns the offset after its last character. */
    public int end() {
        return start + text.length();
    }

    public boolean is(String word) {
        return kind != Kind.QUOTED && kind != Kind.LITERAL && SqlNames.same(text, word);
    }

    /** Returns whether there is a token at the index, and it {@linkplain #is is} the word. */
    public static boolean isAt(List<SqlToken> tokens, int index, String word) {
        return index >= 0 && index < tokens.size() && tokens.get(index).is(word);
    }

    /** Returns whether this is a word or a quoted name. */
    public boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED;
    }

    /** Returns the name without quotes. */
    public String name() {
        if (kind != Kind.QUOTED) {
            return text;
        }
        String inner = text.substring(1, text.length() - 1);
        char quote = text.charAt(0);
        return quote == '[' ? inner : inner.replace("" + quote + quote, "" + quote);
    }

    /** Returns the SQL from the first to the last of these tokens, as it is written. */
    public static String span(String sql, List<SqlToken> tokens) {
        return sql.substring(
                tokens.get(0).start(), tokens.get(tokens.size() - 1).end());
    }

    /** Returns a text by which SQL is compared: regardless of spaces, and of the case and the quotes of names. */
    public static String normalize(List<SqlToken> tokens) {
        return tokens.stream()
                .map(token -> token.kind() == Kind.LITERAL ? token.text() : SqlNames.lower(token.name()))
                .collect(Collectors.joining(" "));
    }
}
