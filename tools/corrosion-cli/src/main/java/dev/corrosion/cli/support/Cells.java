package dev.corrosion.cli.support;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Text forms of values. */
public final class Cells {

    /** Begins the hexadecimal form of a BLOB. */
    static final String BLOB = "\\x";

    private Cells() {}

    /** Returns the text for people, in which NULL is visible. */
    public static String text(@Nullable Object value) {
        return value == null ? "NULL" : csv(value);
    }

    /** Returns the text for CSV, in which NULL is empty. */
    public static String csv(@Nullable Object value) {
        if (value == null) {
            return "";
        }
        return value instanceof byte[] bytes ? BLOB + HexFormat.of().formatHex(bytes) : value.toString();
    }

    /** Returns the bytes of the text form of a BLOB, or the text itself if it is not one. */
    public static Object parseBlob(String text) {
        if (text.startsWith(BLOB)) {
            try {
                return HexFormat.of().parseHex(text, BLOB.length(), text.length());
            } catch (IllegalArgumentException e) {
                return text;
            }
        }
        return text;
    }
}
