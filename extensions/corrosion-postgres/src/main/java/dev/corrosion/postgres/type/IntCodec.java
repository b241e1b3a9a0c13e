package dev.corrosion.postgres.type;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/** Integers of 2, 4 and 8 bytes, and OIDs. */
final class IntCodec implements Codec {

    private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+(?:_[0-9]+)*");
    private static final double LONG_LIMIT = 0x1p63;

    private final String name;
    private final int size;
    private final long min;
    private final long max;

    IntCodec(String name, int size, long min, long max) {
        this.name = name;
        this.size = size;
        this.min = min;
        this.max = max;
    }

    @Override
    public void writeText(Object value, PgBuffer out) {
        out.writeDigits(integer(value));
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        long number = integer(value);
        switch (size) {
            case Short.BYTES -> out.writeShort((int) number);
            case Integer.BYTES -> out.writeInt((int) number);
            default -> out.writeLong(number);
        }
    }

    private long integer(Object value) {
        long number;
        if (value instanceof Long || value instanceof Integer) {
            number = ((Number) value).longValue();
        } else if (value instanceof Double real && real == Math.rint(real)) {
            if (Math.abs(real) >= LONG_LIMIT) {
                throw Codec.outOfRange(value, name);
            }
            number = real.longValue();
        } else {
            throw Codec.misfit(value, name);
        }
        return ranged(number);
    }

    private long ranged(long number) {
        if (number < min || number > max) {
            throw Codec.outOfRange(number, name);
        }
        return number;
    }

    @Override
    public Object parse(String text) {
        String number = text.strip();
        if (!INTEGER.matcher(number).matches()) {
            throw Codec.invalid(text, name);
        }
        number = number.replace("_", "");
        if (number.length() < 19) {
            return ranged(Long.parseLong(number));
        }
        BigInteger big = new BigInteger(number);
        if (big.bitLength() >= Long.SIZE) {
            throw Codec.outOfRange(text, name);
        }
        return ranged(big.longValue());
    }

    @Override
    public Object read(ByteBuffer in) {
        Codec.requireSize(in, size, name);
        return switch (size) {
            case Short.BYTES -> (long) in.getShort();
            case Integer.BYTES -> min < 0 ? (long) in.getInt() : Integer.toUnsignedLong(in.getInt());
            default -> in.getLong();
        };
    }
}
