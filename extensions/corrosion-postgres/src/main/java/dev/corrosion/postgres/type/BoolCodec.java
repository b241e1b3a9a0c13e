package dev.corrosion.postgres.type;

import java.nio.ByteBuffer;
import java.util.Locale;

/** Booleans, which SQLite stores as 0 and 1. */
final class BoolCodec implements Codec {

    private static final String NAME = "boolean";

    @Override
    public void writeText(Object value, PgBuffer out) {
        out.writeByte(flag(value) ? 't' : 'f');
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        out.writeByte(flag(value) ? 1 : 0);
    }

    private static boolean flag(Object value) {
        if (value instanceof Number number && (number.doubleValue() == 0 || number.doubleValue() == 1)) {
            return number.doubleValue() == 1;
        }
        if (value instanceof String text && text.equalsIgnoreCase("true")) {
            return true;
        }
        if (value instanceof String text && text.equalsIgnoreCase("false")) {
            return false;
        }
        throw Codec.misfit(value, NAME);
    }

    @Override
    public Object parse(String text) {
        String word = text.strip().toLowerCase(Locale.ROOT);
        if (!word.isEmpty()) {
            if ("true".startsWith(word) || "yes".startsWith(word) || word.equals("on") || word.equals("1")) {
                return 1L;
            }
            if ("false".startsWith(word)
                    || "no".startsWith(word)
                    || ("off".startsWith(word) && word.length() > 1)
                    || word.equals("0")) {
                return 0L;
            }
        }
        throw Codec.invalid(text, NAME);
    }

    @Override
    public Object read(ByteBuffer in) {
        Codec.requireSize(in, 1, NAME);
        return in.get() != 0 ? 1L : 0L;
    }
}
