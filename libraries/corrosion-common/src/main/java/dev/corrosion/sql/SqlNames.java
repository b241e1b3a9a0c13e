package dev.corrosion.sql;

import org.jspecify.annotations.Nullable;

/** Quotes names and texts in SQL, and compares names. */
public final class SqlNames {

    private SqlNames() {}

    /** Returns the name in double quotes, so that it can contain any character. */
    public static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Returns the name in back quotes. SQLite takes an unknown name in double quotes for a text, but refuses this. */
    public static String backQuote(String name) {
        return '`' + name.replace("`", "``") + '`';
    }

    /** Returns the text as a string literal. */
    public static String literal(String text) {
        return '\'' + text.replace("'", "''") + '\'';
    }

    /** Returns the text of a string literal. */
    public static String textOf(String literal) {
        return literal.substring(1, literal.length() - 1).replace("''", "'");
    }

    /**
     * Returns the canonical form of a name. SQLite ignores the case of A to Z only: {@code Ä} and {@code ä} are two
     * names.
     */
    public static String lower(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (isUpper(name.charAt(i))) {
                return fold(name, i);
            }
        }
        return name;
    }

    private static String fold(String name, int from) {
        char[] folded = name.toCharArray();
        for (int i = from; i < folded.length; i++) {
            folded[i] = fold(folded[i]);
        }
        return new String(folded);
    }

    private static char fold(char c) {
        return isUpper(c) ? (char) (c + ('a' - 'A')) : c;
    }

    private static boolean isUpper(char c) {
        return c >= 'A' && c <= 'Z';
    }

    /** Returns whether SQLite takes both spellings for the same name. Null never matches. */
    public static boolean same(String one, @Nullable String other) {
        if (other == null || one.length() != other.length()) {
            return false;
        }
        for (int i = 0; i < one.length(); i++) {
            if (fold(one.charAt(i)) != fold(other.charAt(i))) {
                return false;
            }
        }
        return true;
    }
}
