package dev.corrosion.delivery;

import dev.corrosion.Row;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * SQLite values as one text that people can read and type: {@code order-17}, {@code 42}, {@code eu, 42}. A text that could
 * be mistaken for something else is quoted like in SQL: {@code '42'}. Different values have different texts.
 */
final class KeyText {

    private static final String SEPARATOR = ", ";
    private static final String NULL = "NULL";
    private static final Pattern NUMBER = Pattern.compile("-?(\\d+|\\d+\\.\\d+(E-?\\d+)?|Infinity)");

    private KeyText() {}

    static String encode(List<? extends @Nullable Object> values) {
        StringBuilder text = new StringBuilder();
        for (Object value : values) {
            text.append(text.isEmpty() ? "" : SEPARATOR).append(encode(value));
        }
        return text.toString();
    }

    private static String encode(@Nullable Object value) {
        if (value == null) {
            return NULL;
        }
        if (value instanceof byte[] bytes) {
            return "x'" + HexFormat.of().formatHex(bytes) + "'";
        }
        String text = value.toString();
        return value instanceof String && !isPlain(text) ? "'" + text.replace("'", "''") + "'" : text;
    }

    private static boolean isPlain(String text) {
        return !text.isEmpty()
                && text.indexOf('\'') < 0
                && text.indexOf(',') < 0
                && !text.equals(NULL)
                && !NUMBER.matcher(text).matches();
    }

    /** Returns the values: null, {@link Long}, {@link Double}, {@link String} or {@code byte[]}. */
    static List<@Nullable Object> decode(String text) {
        List<@Nullable Object> values = new ArrayList<>();
        int at = 0;
        while (at < text.length()) {
            int end = end(text, at);
            values.add(value(text.substring(at, end)));
            at = end + SEPARATOR.length();
        }
        return values;
    }

    /** Decodes a column that holds a list of names or keys. */
    static List<String> texts(Row row, String column) {
        return decode(String.valueOf(row.get(column))).stream()
                .map(String::valueOf)
                .toList();
    }

    /** Returns the end of the value that starts here. Only quoted values contain commas. */
    private static int end(String text, int start) {
        boolean quoted = false;
        for (int i = start; i < text.length(); i++) {
            if (text.charAt(i) == '\'') {
                quoted = !quoted;
            } else if (text.charAt(i) == ',' && !quoted) {
                return i;
            }
        }
        return text.length();
    }

    private static @Nullable Object value(String text) {
        if (text.equals(NULL)) {
            return null;
        }
        if (text.startsWith("x'")) {
            return HexFormat.of().parseHex(text, 2, text.length() - 1);
        }
        if (text.startsWith("'")) {
            return text.substring(1, text.length() - 1).replace("''", "'");
        }
        if (!NUMBER.matcher(text).matches()) {
            return text;
        }
        return text.indexOf('.') < 0 && !text.endsWith("y") ? (Object) Long.valueOf(text) : Double.valueOf(text);
    }
}
