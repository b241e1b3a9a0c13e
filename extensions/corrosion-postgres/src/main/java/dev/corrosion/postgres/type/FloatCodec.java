package dev.corrosion.postgres.type;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.regex.Pattern;

/** Floating-point numbers of 4 and 8 bytes. */
final class FloatCodec implements Codec {

    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(?:[0-9]+\\.?[0-9]*|\\.[0-9]+)(?:[eE][+-]?[0-9]{1,9})?");

    private final String name;
    private final boolean single;

    FloatCodec(String name, boolean single) {
        this.name = name;
        this.single = single;
    }

    @Override
    public void writeText(Object value, PgBuffer out) {
        if (value instanceof Long || value instanceof Integer) {
            out.writeDigits(((Number) value).longValue());
        } else {
            out.writeText(FloatText.of(real(value), single));
        }
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        double real = real(value);
        if (single) {
            out.writeInt(Float.floatToIntBits((float) real));
        } else {
            out.writeLong(Double.doubleToLongBits(real));
        }
    }

    private double real(Object value) {
        if (!(value instanceof Number number)) {
            throw Codec.misfit(value, name);
        }
        double real = number.doubleValue();
        boolean exact = value instanceof Double || ((long) real == number.longValue() && real < 0x1p63);
        if (!exact || (single && Float.isInfinite((float) real) && !Double.isInfinite(real))) {
            throw Codec.outOfRange(value, name);
        }
        return real;
    }

    @Override
    public Object parse(String text) {
        String number = text.strip();
        double real =
                switch (number.toLowerCase(Locale.ROOT)) {
                    case "infinity", "inf", "+infinity", "+inf" -> Double.POSITIVE_INFINITY;
                    case "-infinity", "-inf" -> Double.NEGATIVE_INFINITY;
                    case "nan" -> Double.NaN;
                    default -> finite(number);
                };
        return stored(single ? (float) real : real);
    }

    private double finite(String number) {
        if (!NUMBER.matcher(number).matches()) {
            throw Codec.invalid(number, name);
        }
        double real = single ? Float.parseFloat(number) : Double.parseDouble(number);
        if (Double.isInfinite(real) || (real == 0 && new BigDecimal(number).signum() != 0)) {
            throw Codec.outOfRange(number, name);
        }
        return real;
    }

    @Override
    public Object read(ByteBuffer in) {
        Codec.requireSize(in, single ? Float.BYTES : Double.BYTES, name);
        return stored(single ? in.getFloat() : in.getDouble());
    }

    /** SQLite would store NULL instead of NaN. */
    private static Double stored(double real) {
        if (Double.isNaN(real)) {
            throw new PgException("0A000", "SQLite has no NaN; use NULL");
        }
        return real;
    }
}
