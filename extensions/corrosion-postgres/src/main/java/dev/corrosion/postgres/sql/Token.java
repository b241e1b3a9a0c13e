package dev.corrosion.postgres.sql;

/**
 * Token of PostgreSQL's SQL.
 *
 * @param kind type of the token
 * @param text value: a name or text without quotes and escapes, a keyword or name in lower case, otherwise as written
 * @param start offset of its first character in the statement
 * @param end offset after its last character
 */
record Token(Kind kind, String text, int start, int end) {

    enum Kind {
        /** Keyword or unquoted name. */
        WORD,
        /** Name in double quotes. */
        QUOTED,
        TEXT,
        NUMBER,
        /** {@code $1}; the text is its number. */
        PARAMETER,
        OPERATOR,
        /** Parentheses, brackets, comma, semicolon, colon and point. */
        SYMBOL,
        END
    }

    /** Returns whether this is a keyword, operator or symbol. */
    boolean is(String expected) {
        return (kind == Kind.WORD || kind == Kind.OPERATOR || kind == Kind.SYMBOL) && text.equals(expected);
    }

    boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED;
    }
}
