package dev.corrosion.store.sqlite.rewrite;

/** Tells which statements differ only in values that are written into them, so that each of them need not be read anew. */
public final class Shapes {

    /** Each number with no more digits is an INTEGER. */
    private static final int SHORT_DIGITS = 18;

    private Shapes() {}

    /** Returns a text that two statements share only if their literals have the same types and scales, and all else is equal. */
    public static String of(String sql) {
        char[] text = sql.toCharArray();
        int length = 0;
        for (int i = 0; i < text.length; ) {
            char first = text[i];
            int end = i + 1;
            if (first == '\'' || first == '"' || first == '`' || first == '[') {
                end = sql.indexOf(first == '[' ? ']' : first, end) + 1;
            } else if ((first == '-' || first == '/') && end < text.length && text[end] == (first == '-' ? '-' : '*')) {
                end = first == '-' ? sql.indexOf('\n', end) + 1 : sql.indexOf("*/", end + 1) + 1;
            } else if (isWord(first)) {
                while (end < text.length && isWord(text[end])) {
                    end++;
                }
            }
            if (end == 0) {
                return sql;
            }
            length = append(text, length, i, end);
            i = end;
        }
        return new String(text, 0, length);
    }

    /** Moves the shape of a token to {@code at}, which is not after it, and returns where it ends. */
    private static int append(char[] text, int at, int start, int end) {
        if (text[start] == '\'') {
            text[at] = '\'';
            text[at + 1] = '\'';
            return at + 2;
        }
        int digits = start;
        boolean zero = true;
        for (; digits < end && text[digits] >= '0' && text[digits] <= '9'; digits++) {
            zero &= text[digits] == '0';
        }
        boolean exponent = at > 1 && (text[at - 1] == '-' || text[at - 1] == '+') && (text[at - 2] | ' ') == 'e';
        if (digits < end || end - start > SHORT_DIGITS || exponent) {
            for (int i = start; i < end; i++) {
                text[at + i - start] = text[i];
            }
            return at + end - start;
        }
        int kept = at > 0 && text[at - 1] == '.' ? end - start : 1;
        for (int i = 0; i < kept; i++) {
            text[at + i] = zero ? '0' : '1';
        }
        return at + kept;
    }

    private static boolean isWord(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '_'
                || c == '$'
                || c == '?'
                || c >= 0x80;
    }
}
