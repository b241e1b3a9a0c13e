package dev.corrosion.sql;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Validates text before SQLite stores it as UTF-8, which cannot represent an unpaired surrogate. */
public final class UnicodeText {

    private static final VarHandle EIGHT_BYTES =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private static final long HIGH_BITS = 0x8080808080808080L;

    private UnicodeText() {}

    /** Returns whether the bytes are valid UTF-8, which SQLite does not check. */
    public static boolean isValid(byte[] text) {
        return isAscii(text) || invalidAt(text) < 0;
    }

    /** Returns the offset of the first invalid byte, or -1. */
    public static int invalidAt(byte[] text) {
        ByteBuffer in = ByteBuffer.wrap(text);
        try {
            StandardCharsets.UTF_8.newDecoder().decode(in);
            return -1;
        } catch (CharacterCodingException e) {
            return in.position();
        }
    }

    /** Fast path: most text is ASCII, and every written row is checked. */
    private static boolean isAscii(byte[] text) {
        int at = 0;
        for (; at <= text.length - Long.BYTES; at += Long.BYTES) {
            if (((long) EIGHT_BYTES.get(text, at) & HIGH_BITS) != 0) {
                return false;
            }
        }
        for (; at < text.length; at++) {
            if (text[at] < 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Requires that a text can be stored unchanged.
     *
     * @param parameter index of the parameter, starting at 1
     * @throws IllegalArgumentException if the text contains an unpaired surrogate, which SQLite would store as a
     *     question mark
     */
    public static void require(int parameter, String text) {
        int surrogate = indexOfUnpairedSurrogate(text);
        if (surrogate >= 0) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "parameter %d: the text has an unpaired surrogate at position %d (U+%04X), which cannot be"
                            + " stored: it was probably cut in the middle of an emoji; cut it between code points,"
                            + " or pass it as byte[]",
                    parameter,
                    surrogate + 1,
                    (int) text.charAt(surrogate)));
        }
    }

    /** Returns the offset of the first unpaired surrogate, or -1. */
    static int indexOfUnpairedSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                if (Character.isLowSurrogate(c)
                        || i + 1 == text.length()
                        || !Character.isLowSurrogate(text.charAt(i + 1))) {
                    return i;
                }
                i++;
            }
        }
        return -1;
    }
}
