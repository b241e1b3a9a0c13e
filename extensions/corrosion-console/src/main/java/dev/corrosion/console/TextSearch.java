package dev.corrosion.console;

/**
 * Search without regard to case, in SQL and in memory. Letters are lowered and then raised, since some have several forms in one case,
 * as σ and ς, or I and İ.
 */
final class TextSearch {

    private TextSearch() {}

    /** Returns the condition that one expression contains another. */
    static String sql(String text, String wanted) {
        return "instr(upper(lower(" + text + ")), upper(lower(" + wanted + "))) > 0";
    }

    static boolean contains(String text, String wanted) {
        return fold(text).contains(fold(wanted));
    }

    private static String fold(String text) {
        StringBuilder folded = new StringBuilder();
        text.codePoints()
                .forEach(letter -> folded.appendCodePoint(Character.toUpperCase(Character.toLowerCase(letter))));
        return folded.toString();
    }
}
