package dev.corrosion.delivery;

import dev.corrosion.Row;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A row as a flat JSON object, from which exactly its values can be read again. JSON has no BLOBs: they are texts like {@code
 * x'00ff'}, and a text that looks like that has its first letter escaped.
 */
final class RowJson {

    private static final Pattern BLOB = Pattern.compile("x'[0-9a-f]*'");
    private static final String ESCAPED = "\"\\\b\f\n\r\t";
    private static final String ESCAPES = "\"\\bfnrt";

    private final String json;
    private int at;

    private RowJson(String json) {
        this.json = json;
    }

    static String encode(Row row) {
        StringJoiner members = new StringJoiner(",", "{", "}");
        for (int i = 0; i < row.columns().size(); i++) {
            members.add(quote(row.columns().get(i)) + ":" + literal(row.get(i)));
        }
        return members.toString();
    }

    private static String literal(@Nullable Object value) {
        if (value instanceof byte[]) {
            return '"' + KeyText.encode(List.of(value)) + '"';
        }
        return value instanceof String text
                ? quote(text)
                : String.valueOf(value).replace("Infinity", "9.0e+999");
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (ESCAPED.indexOf(next) >= 0) {
                quoted.append('\\').append(ESCAPES.charAt(ESCAPED.indexOf(next)));
            } else if (next < ' ' || (i == 0 && BLOB.matcher(text).matches())) {
                quoted.append("\\u").append(HexFormat.of().toHexDigits(next));
            } else {
                quoted.append(next);
            }
        }
        return quoted.append('"').toString();
    }

    /** Returns a row with these columns, or null if the text lacks one of them or is no such object. */
    static @Nullable Row decode(String json, List<String> columns) {
        try {
            return new RowJson(json).row(columns);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) { // written by hand
            return null;
        }
    }

    private @Nullable Row row(List<String> columns) {
        List<String> names = new ArrayList<>();
        List<@Nullable Object> values = new ArrayList<>();
        while (json.charAt(at) != '}') {
            expect(at == 0 ? '{' : ',');
            names.add(text());
            expect(':');
            values.add(value());
        }
        if (names.equals(columns)) { // a name may occur twice
            return Row.of(columns, values.toArray());
        }
        return names.containsAll(columns)
                ? Row.of(
                        columns,
                        columns.stream()
                                .map(name -> values.get(names.indexOf(name)))
                                .toArray())
                : null;
    }

    private void expect(char expected) {
        if (json.charAt(at++) != expected) {
            throw new IllegalArgumentException("expected " + expected);
        }
    }

    private @Nullable Object value() {
        int start = at;
        if (json.charAt(at) == '"') {
            String text = text();
            boolean isBlob = json.charAt(start + 1) == 'x' && BLOB.matcher(text).matches();
            return isBlob ? KeyText.decode(text).get(0) : text;
        }
        while (json.charAt(at) != ',' && json.charAt(at) != '}') {
            at++;
        }
        String word = json.substring(start, at);
        if (word.equals("null")) {
            return null;
        }
        return word.indexOf('.') < 0 ? (Object) Long.valueOf(word) : Double.valueOf(word);
    }

    private String text() {
        expect('"');
        StringBuilder text = new StringBuilder();
        for (char next = json.charAt(at++); next != '"'; next = json.charAt(at++)) {
            if (next != '\\') {
                text.append(next);
            } else if (json.charAt(at) == 'u') {
                text.append((char) HexFormat.fromHexDigits(json, at + 1, at + 5));
                at += 5;
            } else {
                text.append(ESCAPED.charAt(ESCAPES.indexOf(json.charAt(at++))));
            }
        }
        return text.toString();
    }
}
