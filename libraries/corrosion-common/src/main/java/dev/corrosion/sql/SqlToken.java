package dev.corrosion.sql;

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

    /** Returns the name without quotes. */
    public String name() {
        if (kind != Kind.QUOTED) {
            return text;
        }
        String inner = text.substring(1, text.length() - 1);
        char quote = text.charAt(0);
        return quote == '[' ? inner : inner.replace("" + quote + quote, "" + quote);
    }
}
