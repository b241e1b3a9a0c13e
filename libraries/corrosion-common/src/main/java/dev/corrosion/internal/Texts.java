package dev.corrosion.internal;

import java.util.regex.Pattern;

/** Prepares texts of users and peers for messages. Such a text may be huge, or forge a log line with a line break. */
public final class Texts {

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private Texts() {}

    /** Keeps at most {@code max} code points, and appends "..." if the text had more. */
    public static String shortened(String text, int max) {
        return text.codePointCount(0, text.length()) > max
                ? text.substring(0, text.offsetByCodePoints(0, max)) + "..."
                : text;
    }

    /** Replaces each control character, such as a line break, with a space. */
    public static String oneLine(String text) {
        return CONTROL.matcher(text).replaceAll(" ");
    }

    /** Replaces each control character, invisible formatting character and line separator with a question mark. */
    public static String printable(String text) {
        return UNPRINTABLE.matcher(text).replaceAll("?");
    }
}
