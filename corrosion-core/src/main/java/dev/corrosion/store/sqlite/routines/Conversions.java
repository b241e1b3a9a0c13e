package dev.corrosion.store.sqlite.routines;

import dev.corrosion.JavaValues;
import dev.corrosion.sql.Decimals;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;

/** Casts that refuse a wrong value, of which SQLite would make 0 or the largest number. */
final class Conversions {

    private Conversions() {}

    static BigDecimal number(Object value) {
        BigDecimal number = Decimals.of(value instanceof String text ? text.strip() : value);
        if (number == null) {
            throw new IllegalArgumentException("it is no finite number");
        }
        return number;
    }

    static long whole(Object value, long bits) {
        long whole = Decimals.round(number(value), 0).longValueExact();
        if (whole >> (bits - 1) != whole >> (Long.SIZE - 1)) {
            throw new ArithmeticException("it has more than " + bits + " bits");
        }
        return whole;
    }

    static Object truncate(Object value, long digits) {
        BigDecimal number = number(value);
        int scale = (int) Math.max(-Decimals.MAX_DIGITS, Math.min(digits, number.scale()));
        return Decimals.nearest(number.setScale(scale, RoundingMode.DOWN));
    }

    static long flag(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "t", "true", "y", "yes", "on", "1" -> 1;
            case "f", "false", "n", "no", "off", "0" -> 0;
            default -> throw new IllegalArgumentException("it is neither true nor false");
        };
    }

    /** Returns the shortest digits of a floating-point number, with an exponent if it is far from 1. */
    static String text(Object value, boolean single) {
        double real = JavaValues.read(value, Double.class);
        if (!Double.isFinite(real)) {
            return Double.toString(real);
        }
        BigDecimal digits =
                new BigDecimal(single ? Float.toString((float) real) : Double.toString(real)).stripTrailingZeros();
        int exponent = digits.precision() - digits.scale() - 1;
        return exponent >= -4 && exponent < (single ? 6 : 15)
                ? digits.toPlainString()
                : String.format(
                        Locale.ROOT, "%se%+03d", digits.movePointLeft(exponent).stripTrailingZeros(), exponent);
    }
}
