package dev.corrosion.sql;

import org.jspecify.annotations.Nullable;

/** Quotes and compares names in SQL. */
public final class SqlNames {

    private SqlNames() {}

    /** Returns the name in double quotes, so that it can contain any character. */
    public static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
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
