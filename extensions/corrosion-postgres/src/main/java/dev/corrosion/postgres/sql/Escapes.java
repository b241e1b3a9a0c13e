package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.TextCodec;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Escapes in the texts {@code E'..'} and {@code U&'..'}. */
final class Escapes {

    private Escapes() {}

    /**
     * Reads what follows a backslash in {@code E'..'}.
     *
     * @param at offset after the backslash
     * @return offset of the next character
     */
    static int read(String sql, int at, StringBuilder out) {
        Errors.require(at < sql.length(), "42601", "a quotation mark is not closed");
        char c = sql.charAt(at);
        switch (c) {
            case 'b' -> out.append('\b');
            case 'f' -> out.append('\f');
            case 'n' -> out.append('\n');
            case 'r' -> out.append('\r');
            case 't' -> out.append('\t');
            case 'u' -> {
                return code(sql, at + 1, 4, out);
            }
            case 'U' -> {
                return code(sql, at + 1, 8, out);
            }
            default -> {
                if ((c == 'x' && at + 1 < sql.length() && Character.digit(sql.charAt(at + 1), 16) >= 0)
                        || (c >= '0' && c <= '7')) {
                    return bytes(sql, at - 1, out);
                }
                out.append(c);
            }
        }
        return at + 1;
    }

    private static int code(String sql, int at, int digits, StringBuilder out) {
        int end = at + digits;
        if (end > sql.length()) {
            throw invalid();
        }
        try {
            out.appendCodePoint(Integer.parseInt(sql, at, end, 16));
        } catch (IllegalArgumentException e) {
            throw invalid();
        }
        return end;
    }

    private static PgException invalid() {
        return new PgException("22025", "a Unicode escape needs four hexadecimal digits, or six after a plus sign");
    }

    /** Reads adjacent escapes of bytes, which together are characters in UTF-8. */
    private static int bytes(String sql, int backslash, StringBuilder out) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int at = backslash;
        while (at + 1 < sql.length() && sql.charAt(at) == '\\') {
            boolean hex = sql.charAt(at + 1) == 'x';
            int radix = hex ? 16 : 8;
            int start = hex ? at + 2 : at + 1;
            int end = start;
            while (end < sql.length() && end < start + (hex ? 2 : 3) && Character.digit(sql.charAt(end), radix) >= 0) {
                end++;
            }
            if (end == start) {
                break;
            }
            bytes.write(Integer.parseInt(sql, start, end, radix));
            at = end;
        }
        out.append(TextCodec.decode(ByteBuffer.wrap(bytes.toByteArray())));
        return at;
    }

    /** Replaces {@code \0061} and {@code \+000061} in the text of {@code U&'..'}. */
    static String unicode(String text) {
        StringBuilder out = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at++);
            if (c != '\\') {
                out.append(c);
            } else if (at < text.length() && text.charAt(at) == '\\') {
                out.append('\\');
                at++;
            } else if (at < text.length() && text.charAt(at) == '+') {
                at = code(text, at + 1, 6, out);
            } else {
                at = code(text, at, 4, out);
            }
        }
        return out.toString();
    }
}
