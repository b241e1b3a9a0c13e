package dev.corrosion.postgres.type;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** PostgreSQL's text of arrays, such as {@code {1,"two words",NULL}}. */
final class ArrayText {

    private ArrayText() {}

    static PgException dimensions() {
        return new PgException("0A000", "only arrays of one dimension are supported; use JSON for others");
    }

    /** Puts an element in quotes if it needs them. */
    static String quoted(String text) {
        boolean plain = !text.isEmpty() && !text.equalsIgnoreCase("NULL");
        for (int i = 0; plain && i < text.length(); i++) {
            char c = text.charAt(i);
            plain = c > ' ' && c != '"' && c != '\\' && c != '{' && c != '}' && c != ',';
        }
        return plain ? text : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Returns the texts of the elements. */
    static List<@Nullable String> split(String text) {
        String array = text.strip();
        if (array.startsWith("[")) {
            throw dimensions();
        } else if (!array.startsWith("{") || !array.endsWith("}") || array.length() < 2) {
            throw malformed(text);
        }
        List<@Nullable String> elements = new ArrayList<>();
        int end = array.length() - 1;
        int at = skipSpaces(array, 1);
        while (at < end) {
            StringBuilder element = new StringBuilder();
            boolean quoted = array.charAt(at) == '"';
            at = quoted ? readQuoted(array, at + 1, end, element) : readPlain(array, at, end, element);
            String word = element.toString();
            if (!quoted && word.isEmpty()) {
                throw malformed(text);
            }
            elements.add(!quoted && word.equalsIgnoreCase("NULL") ? null : word);
            at = skipSpaces(array, at);
            if (at < end) {
                at = skipSpaces(array, at + 1);
                if ((array.charAt(at - 1) != ',' && !Character.isWhitespace(array.charAt(at - 1))) || at >= end) {
                    throw malformed(text);
                }
            }
        }
        return elements;
    }

    private static int readQuoted(String array, int start, int end, StringBuilder out) {
        int at = start;
        while (array.charAt(at) != '"') {
            if (array.charAt(at) == '\\') {
                at++;
            }
            if (at >= end) {
                throw malformed(array);
            }
            out.append(array.charAt(at++));
        }
        int next = skipSpaces(array, at + 1);
        if ((next < end && array.charAt(next) != ',') || next > end) {
            throw malformed(array);
        }
        return next;
    }

    private static int readPlain(String array, int start, int end, StringBuilder out) {
        int at = start;
        while (at < end && array.charAt(at) != ',') {
            char c = array.charAt(at++);
            if (c == '{') {
                throw dimensions();
            } else if (c == '"' || c == '}') {
                throw malformed(array);
            }
            if (c == '\\') {
                if (at >= end) {
                    throw malformed(array);
                }
                c = array.charAt(at++);
            }
            out.append(c);
        }
        String stripped = out.toString().stripTrailing();
        out.setLength(stripped.length());
        return at;
    }

    private static int skipSpaces(String text, int start) {
        int at = start;
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static PgException malformed(String text) {
        return new PgException(
                "22P02", "not an array: \"" + (text.length() > 100 ? text.substring(0, 100) : text) + '"');
    }
}
