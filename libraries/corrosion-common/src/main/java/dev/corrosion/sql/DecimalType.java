package dev.corrosion.sql;

import java.math.BigDecimal;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Declared type of a decimal column or of a CAST, such as {@code NUMERIC(19,2)}.
 *
 * @param precision 0 if it is not declared
 * @param scale {@link Decimals#ANY_SCALE} if the precision is not declared
 */
public record DecimalType(int precision, int scale) {

    /** Stands for an integer column. */
    public static final DecimalType WHOLE = new DecimalType(0, 0);

    /**
     * Type to which the binding casts a decimal parameter with a fraction. SQLite takes it for REAL, and so
     * does not divide 20.00 as an integer.
     */
    public static final String OF_PARAMETER = "DECIMAL_REAL";

    private static final DecimalType PLAIN = new DecimalType(0, Decimals.ANY_SCALE);

    private static final Pattern DECLARED = Pattern.compile("(?i)(?:NUMERIC|DECIMAL|DEC|NUMBER|" + OF_PARAMETER
            + ")\\s*(?:\\(\\s*(\\d{1,4})\\s*(?:,\\s*(\\d{1,3})\\s*)?\\))?(?:\\s+UNSIGNED)?");

    /** Returns null for any other type. */
    public static @Nullable DecimalType of(String declared) {
        if (declared.isEmpty() || "NnDd".indexOf(declared.charAt(0)) < 0) {
            return null; // it is asked for each cast of each new statement
        } else if (declared.equals("NUMERIC") || declared.equals(OF_PARAMETER)) {
            return PLAIN;
        }
        Matcher match = DECLARED.matcher(declared);
        if (!match.matches()) {
            return null;
        }
        return match.group(1) == null
                ? PLAIN
                : new DecimalType(
                        Integer.parseInt(match.group(1)),
                        match.group(2) == null ? 0 : Integer.parseInt(match.group(2)));
    }

    /** Returns whether SQL is a number that needs no rounding. */
    public boolean keeps(String sql) {
        BigDecimal value = Decimals.of(sql);
        return value != null
                && (scale == Decimals.ANY_SCALE || value.stripTrailingZeros().scale() <= scale);
    }

    /**
     * Rounds a value to the scale.
     *
     * @param target names what gets the value
     * @throws ArithmeticException if it is too large for the precision
     */
    public BigDecimal fit(BigDecimal value, Supplier<String> target) {
        BigDecimal rounded = scale == Decimals.ANY_SCALE ? value : Decimals.round(value, scale);
        if (precision > 0 && rounded.precision() > precision) {
            throw Decimals.refusal(value.toPlainString() + " is too large for " + target.get() + ", which has "
                    + precision + " digits, " + scale + " of them after the point; declare more digits");
        }
        return rounded;
    }

    /**
     * Returns the number that a column of this type stores for a value.
     *
     * @throws ArithmeticException if it is too large, or SQLite has no number with its digits
     */
    public Object stored(BigDecimal value, Supplier<String> column) {
        BigDecimal rounded = fit(value, column);
        if (!Decimals.isKept(rounded)) {
            throw Decimals.refusal(rounded.toPlainString() + " would lose digits in " + column.get()
                    + ", since SQLite keeps 15; round it, as in round(x, 2), or store it in a TEXT column");
        }
        return Decimals.nearest(rounded);
    }
}
