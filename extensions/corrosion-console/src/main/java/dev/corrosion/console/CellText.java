package dev.corrosion.console;

import java.math.BigDecimal;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Text of database values. Long ones are cut, since a page of rows could otherwise be of any size. */
final class CellText {

    /** Maximum number of characters of a value. */
    static final int MAX_LENGTH = 1000;

    private static final int MAX_BYTES = 32;

    private CellText() {}

    static @Nullable String of(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        if (value instanceof byte[] bytes) {
            int shown = Math.min(bytes.length, MAX_BYTES);
            return "x'" + HexFormat.of().formatHex(bytes, 0, shown) + (shown < bytes.length ? "…" : "") + "'"
                    + (shown < bytes.length ? " (" + bytes.length + " bytes)" : "");
        }
        return cut(value instanceof BigDecimal decimal ? decimal.toPlainString() : value.toString());
    }

    static String cut(String text) {
        return text.length() <= MAX_LENGTH
                ? text
                : text.substring(0, MAX_LENGTH) + "… (" + text.length() + " characters)";
    }
}
