package dev.corrosion.postgres.type;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads and writes arrays in JSON, the form in which SQLite has arrays. Elements that are arrays or objects stay JSON. */
final class JsonArray {

    private final String json;
    private int at;

    private JsonArray(String json) {
        this.json = json;
    }

    /**
     * Returns the elements as values of SQLite.
     *
     * @throws IllegalArgumentException if the text is no JSON array
     */
    static List<@Nullable Object> parse(String json) {
        JsonArray reader = new JsonArray(json);
        List<@Nullable Object> elements = reader.elements();
        reader.skipSpaces();
        if (reader.at < json.length()) {
            throw new IllegalArgumentException("text after the array");
        }
        return elements;
    }

    private List<@Nullable Object> elements() {
        List<@Nullable Object> elements = new ArrayList<>();
        expect('[');
        if (peek() == ']') {
            at++;
            return elements;
        }
        while (true) {
            elements.add(element());
            if (peek() == ']') {
                at++;
                return elements;
            }
            expect(',');
        }
    }

    private @Nullable Object element() {
        char c = peek();
        if (c == '"') {
            return string();
        } else if (c == '[' || c == '{') {
            return nested();
        }
        int start = at;
        while (at < json.length() && ",] \n\r\t".indexOf(json.charAt(at)) < 0) {
            at++;
        }
        String word = json.substring(start, at);
        return switch (word) {
            case "null" -> null;
            case "true" -> 1L;
            case "false" -> 0L;
            default -> number(word);
        };
    }

    private static Object number(String word) {
        return word.indexOf('.') < 0 && word.indexOf('e') < 0 && word.indexOf('E') < 0
                ? (Object) Long.parseLong(word)
                : (Object) Double.parseDouble(word);
    }

    private String nested() {
        int start = at;
        int depth = 0;
        do {
            char c = peek();
            if (c == '"') {
                string();
                continue;
            }
            depth += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
            at++;
        } while (depth > 0);
        return json.substring(start, at);
    }

    private String string() {
        StringBuilder text = new StringBuilder();
        at++;
        while (true) {
            char c = next();
            if (c == '"') {
                return text.toString();
            }
            text.append(c == '\\' ? escaped() : c);
        }
    }

    private char escaped() {
        char c = next();
        return switch (c) {
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> {
                if (at + 4 > json.length()) {
                    throw new IllegalArgumentException("truncated escape");
                }
                at += 4;
                yield (char) Integer.parseInt(json, at - 4, at, 16);
            }
            default -> c;
        };
    }

    private void expect(char expected) {
        if (peek() != expected) {
            throw new IllegalArgumentException("no " + expected + " at " + at);
        }
        at++;
    }

    private char peek() {
        skipSpaces();
        if (at >= json.length()) {
            throw new IllegalArgumentException("truncated");
        }
        return json.charAt(at);
    }

    private char next() {
        if (at >= json.length()) {
            throw new IllegalArgumentException("truncated");
        }
        return json.charAt(at++);
    }

    private void skipSpaces() {
        while (at < json.length() && " \n\r\t".indexOf(json.charAt(at)) >= 0) {
            at++;
        }
    }

    /** Appends a text in quotes. */
    static void quote(String text, StringBuilder out) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ') {
                out.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }
}
