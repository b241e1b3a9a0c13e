package dev.corrosion.postgres.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Bytes: a BLOB, or the UTF-8 of a text that was stored in a BLOB column. */
final class ByteaCodec implements Codec {

    private static final String NAME = "bytea";
    private static final String HEX = "0123456789abcdef";

    @Override
    public void writeText(Object value, PgBuffer out) {
        out.writeByte('\\').writeByte('x');
        for (byte b : bytes(value)) {
            out.writeByte(HEX.charAt(b >> 4 & 15)).writeByte(HEX.charAt(b & 15));
        }
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        out.write(bytes(value));
    }

    private static byte[] bytes(Object value) {
        if (value instanceof byte[] bytes) {
            return bytes;
        } else if (value instanceof String text) {
            return text.getBytes(UTF_8);
        }
        throw Codec.misfit(value, NAME);
    }

    @Override
    public Object parse(String text) {
        if (!text.startsWith("\\x")) {
            return unescape(text);
        }
        try {
            return HexFormat.of().parseHex(text.substring(2).replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw Codec.invalid(text, NAME);
        }
    }

    /** Reads the older format, with octal numbers such as \001. */
    private static byte[] unescape(String text) {
        byte[] escaped = text.getBytes(UTF_8);
        ByteArrayOutputStream out = new ByteArrayOutputStream(escaped.length);
        for (int i = 0; i < escaped.length; i++) {
            if (escaped[i] != '\\') {
                out.write(escaped[i]);
            } else if (i + 1 < escaped.length && escaped[i + 1] == '\\') {
                out.write('\\');
                i++;
            } else {
                int value = 0;
                for (int digit = 1; digit <= 3; digit++) {
                    int octal = i + digit < escaped.length ? escaped[i + digit] - '0' : -1;
                    if (octal < 0 || octal > 7) {
                        throw Codec.invalid(text, NAME);
                    }
                    value = 8 * value + octal;
                }
                if (value > 255) {
                    throw Codec.invalid(text, NAME);
                }
                out.write(value);
                i += 3;
            }
        }
        return out.toByteArray();
    }

    @Override
    public Object read(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return bytes;
    }
}
