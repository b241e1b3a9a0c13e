package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.FLOAT8;
import static dev.corrosion.sql.Decimals.group;
import static dev.corrosion.sql.Decimals.scale;

import dev.corrosion.postgres.type.PgException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.ZoneOffset;
import java.util.List;

/** Arithmetic of the type numeric. A result that cannot be exact has 16 significant digits or more, as in PostgreSQL. */
public final class Decimals {
    private static final int SIGNIFICANT = 16;
    private static final int MAX_DIGITS = 2000;

    /** Digits with which powers and logarithms are calculated, and how many of them a result may have. */
    private static final MathContext WORK = new MathContext(90);

    private static final int RELIABLE = 75;

    /** Places of the groups of twelve digits into which a value is split for a sum in a window. */
    public static final List<Integer> PARTS = List.of(12, 0, -12, -24, -36);

    private Decimals() {}

    static long part(BigDecimal value, int place) {
        Errors.refuse(value.scale() > 36, "a window over values with so many digits", "round them");
        BigInteger digits = value.movePointLeft(place).toBigInteger();
        return (place == PARTS.get(0) ? digits : digits.remainder(BigInteger.TEN.pow(12))).longValueExact();
    }

    public static long millionths(BigDecimal value) {
        Errors.refuse(
                value.stripTrailingZeros().scale() > 6 || value.precision() - value.scale() > 12,
                "RANGE over values with so many digits",
                "round them");
        return value.movePointRight(6).longValue();
    }

    /** Adds the parts that follow a scale. */
    static BigDecimal ofParts(Routine.Arguments a) {
        BigDecimal sum = BigDecimal.ZERO;
        for (int i = 0; i < PARTS.size(); i++) {
            sum = sum.add(BigDecimal.valueOf(a.whole(i + 1), -PARTS.get(i)));
        }
        return round(sum, a.whole(0));
    }

    public static BigDecimal of(Object value) {
        if (value instanceof Long whole) {
            return BigDecimal.valueOf(whole);
        }
        try {
            Errors.require(
                    !(value instanceof String text) || text.length() <= 2 * MAX_DIGITS,
                    "22003",
                    "a numeric has too many digits");
            BigDecimal decimal = value instanceof BigDecimal given
                    ? given
                    : new BigDecimal(
                            value instanceof Double ? Values.text(FLOAT8, value, ZoneOffset.UTC) : value.toString());
            Errors.require(
                    decimal.precision() <= MAX_DIGITS && Math.abs((long) decimal.scale()) <= MAX_DIGITS,
                    "22003",
                    "a numeric has too many digits");
            return decimal.scale() < 0 ? decimal.setScale(0) : decimal;
        } catch (NumberFormatException e) {
            throw new PgException("22P02", "a value is no finite numeric; select it as text, with column::text");
        }
    }

    static BigDecimal round(BigDecimal value, long scale) {
        return round(value, scale, RoundingMode.HALF_UP);
    }

    static BigDecimal round(BigDecimal value, long scale, RoundingMode mode) {
        return dev.corrosion.sql.Decimals.round(value, scale, mode);
    }

    private static BigDecimal inexact(BigDecimal value, int scale) {
        BigDecimal rounded = round(value, scale);
        Errors.refuse(
                rounded.precision() > RELIABLE, "a power or logarithm with so many digits", "use double precision");
        return rounded;
    }

    static BigDecimal sqrt(BigDecimal value) {
        return inexact(value.sqrt(WORK), scale(2 * group(value) + 1, value, value));
    }

    static BigDecimal exp(BigDecimal value) {
        return inexact(exponential(value), scale((int) (value.doubleValue() / Math.log(10)), value, value));
    }

    static BigDecimal logarithm(BigDecimal value, boolean decimal) {
        BigDecimal ln = natural(value);
        BigDecimal distance = value.subtract(BigDecimal.ONE).abs();
        int size = distance.signum() == 0
                ? 0
                : distance.doubleValue() <= 0.1
                        ? distance.precision() - distance.scale() - 1
                        : (int) Math.log10(ln.abs().doubleValue());
        return inexact(decimal ? ln.divide(natural(BigDecimal.TEN), WORK) : ln, scale(size, value, value));
    }

    static BigDecimal power(BigDecimal base, BigDecimal exponent) {
        if (exponent.stripTrailingZeros().scale() <= 0) {
            return inexact(of(base.pow(exponent.intValueExact(), WORK)), scale(0, base, base));
        } else if (base.signum() == 0) {
            return round(base, SIGNIFICANT);
        }
        BigDecimal product = natural(base).multiply(exponent, WORK);
        return inexact(exponential(product), scale((int) (product.doubleValue() / Math.log(10)), base, exponent));
    }

    /** Sums the series for a small part of the value, and raises that to its power. */
    private static BigDecimal exponential(BigDecimal value) {
        Errors.refuse(value.abs().doubleValue() > 700, "a power of this size", "use double precision");
        int parts = 1 << 20;
        BigDecimal sum = BigDecimal.ONE;
        for (long i = 24; i > 0; i--) {
            sum = sum.multiply(value)
                    .divide(BigDecimal.valueOf(i * parts), WORK)
                    .add(BigDecimal.ONE);
        }
        return sum.pow(parts, WORK);
    }

    /** Improves the logarithm of a double by Newton's method. */
    private static BigDecimal natural(BigDecimal value) {
        BigDecimal ln = of(Math.log(value.doubleValue()));
        for (int i = 0; i < 3; i++) {
            ln = ln.add(value.multiply(exponential(ln.negate()), WORK)).subtract(BigDecimal.ONE, WORK);
        }
        return ln;
    }
}
