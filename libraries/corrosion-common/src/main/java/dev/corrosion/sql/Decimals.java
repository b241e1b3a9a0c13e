package dev.corrosion.sql;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decimals as values of SQLite. A REAL stands for the shortest decimal to which it is nearest, so every decimal of 15 digits has
 * one. Methods throw an {@link ArithmeticException} whose message {@link #isRefusal} recognizes.
 */
public final class Decimals {

    /** Stands for a scale that is not declared or not known. */
    public static final int ANY_SCALE = -1;

    /** Bounds the time and memory of a calculation. */
    public static final int MAX_DIGITS = 2000;

    /** Digits that a REAL always keeps. */
    public static final int REAL_DIGITS = 15;

    private static final String REFUSAL = "the decimal ";
    private static final int QUOTIENT_DIGITS = 16;
    private static final int REAL_BITS = 53;
    private static final Pattern NUMBER = Pattern.compile("\\s*+[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?\\s*+");

    private Decimals() {}

    /** Returns the decimal that a value of SQLite stands for; null if it is no finite number. */
    public static @Nullable BigDecimal of(@Nullable Object value) {
        if (value instanceof Double real) {
            return Double.isFinite(real) ? shortest(real) : null;
        }
        if (value instanceof Number whole) {
            return BigDecimal.valueOf(whole.longValue());
        }
        if (!(value instanceof String text)
                || !(isPlain(text) || NUMBER.matcher(text).matches())) {
            return null;
        }
        try {
            if (text.length() <= 2 * MAX_DIGITS) {
                return bounded(new BigDecimal(text.strip()));
            }
        } catch (NumberFormatException e) {
            // The exponent is too large, which is reported below.
        }
        throw tooLong();
    }

    /** Recognizes the usual digits faster than a pattern. */
    private static boolean isPlain(String text) {
        int point = text.indexOf('.', 1);
        for (int i = 0; i < text.length(); i++) {
            if ((text.charAt(i) < '0' || text.charAt(i) > '9') && i != point) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /** {@link Double#toString} is slower, and has a digit too many for some values before Java 19. */
    private static BigDecimal shortest(double real) {
        double power = 1;
        for (int scale = 0; scale <= REAL_DIGITS && Math.abs(real * power) < 1e15; scale++, power *= 10) {
            double units = Math.rint(real * power);
            if (units / power == real) {
                return BigDecimal.valueOf((long) units, scale);
            }
        }
        BigDecimal exact = new BigDecimal(real);
        for (int digits = REAL_DIGITS; ; digits++) {
            BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
            if (rounded.doubleValue() == real) {
                return bounded(rounded.stripTrailingZeros());
            }
        }
    }

    /** Returns the decimal without a negative scale, and refuses one that is too long to calculate with. */
    public static BigDecimal bounded(BigDecimal value) {
        if (value.precision() > MAX_DIGITS || Math.abs((long) value.scale()) > MAX_DIGITS) {
            throw tooLong();
        }
        return value.scale() < 0 ? value.setScale(0) : value;
    }

    private static ArithmeticException tooLong() {
        return refusal("has more than " + MAX_DIGITS + " digits; round it, or calculate with CAST(x AS REAL)");
    }

    /** Returns the nearest number of SQLite: a Long if it has no scale, or is whole and too large for a Double. */
    public static Object nearest(BigDecimal value) {
        double real = value.doubleValue();
        if ((value.scale() <= 0 || Math.abs(real) >= 1L << REAL_BITS) && isLong(value)) {
            return value.longValue();
        }
        return real;
    }

    /** Returns whether the {@link #nearest} number stands for this very value. */
    public static boolean isKept(BigDecimal value) {
        if (value.precision() <= REAL_DIGITS && Math.abs(value.scale()) <= REAL_DIGITS) {
            return true;
        }
        BigDecimal kept = of(nearest(value));
        return kept != null && kept.compareTo(value) == 0;
    }

    /** Returns whether a program may have written these digits for this REAL. */
    public static boolean isPrinted(BigDecimal written, double real) {
        MathContext digits = new MathContext(written.stripTrailingZeros().precision());
        return BigDecimal.valueOf(real).compareTo(written) == 0
                || new BigDecimal(real).round(digits).compareTo(written) == 0;
    }

    private static boolean isLong(BigDecimal value) {
        return BigDecimal.valueOf(value.longValue()).compareTo(value) == 0;
    }

    /**
     * Returns a value with at least the digits of a scale. Further digits stay, since rows of earlier releases were not rounded,
     * unless they are only the error of a calculation with REALs.
     */
    public static BigDecimal withScale(BigDecimal value, int scale) {
        if (value.scale() <= scale) {
            return value.setScale(scale);
        }
        if (scale == ANY_SCALE || value.precision() <= REAL_DIGITS) {
            return value;
        }
        BigDecimal significant = value.round(new MathContext(REAL_DIGITS));
        return significant.scale() > scale && significant.stripTrailingZeros().scale() <= scale
                ? significant.setScale(scale)
                : value;
    }

    /** Rounds a half away from zero. */
    public static BigDecimal round(BigDecimal value, long scale) {
        return round(value, scale, RoundingMode.HALF_UP);
    }

    public static BigDecimal round(BigDecimal value, long scale, RoundingMode mode) {
        return value.setScale((int) Math.max(-MAX_DIGITS, Math.min(scale, MAX_DIGITS)), mode);
    }

    /** Returns a quotient with the scale that PostgreSQL gives it, for 16 significant digits or more. */
    public static BigDecimal divide(BigDecimal dividend, BigDecimal divisor) {
        int groups = group(dividend) - group(divisor) - (leading(dividend) <= leading(divisor) ? 1 : 0);
        return dividend.divide(divisor, scale(4 * groups, dividend, divisor), RoundingMode.HALF_UP);
    }

    /** PostgreSQL estimates sizes in groups of four digits. This is the position of the first group. */
    public static int group(BigDecimal value) {
        return value.signum() == 0 ? 0 : Math.floorDiv(value.precision() - value.scale() - 1, 4);
    }

    private static int leading(BigDecimal value) {
        return value.abs().movePointLeft(4 * group(value)).intValue();
    }

    /** Returns the scale for a result that cannot be exact, and is about ten to the power of {@code size}. */
    public static int scale(int size, BigDecimal first, BigDecimal second) {
        return Math.min(1000, Math.max(QUOTIENT_DIGITS - size, Math.max(first.scale(), second.scale())));
    }

    /** Returns a failure whose message is "the decimal" and this rest. */
    public static ArithmeticException refusal(String rest) {
        return new ArithmeticException(REFUSAL + rest);
    }

    /** Recognizes a {@link #refusal} by its text, since SQLite has one code for all errors of functions. */
    public static boolean isRefusal(String reason) {
        return reason.startsWith(REFUSAL);
    }
}
