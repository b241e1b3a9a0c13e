package dev.corrosion.postgres.type;

import java.math.BigDecimal;
import tools.jackson.core.io.NumberOutput;

/** Text of floating-point numbers as PostgreSQL writes it: the shortest that is exact, which Java 17 does not always find. */
final class FloatText {

    private FloatText() {}

    static String of(double value, boolean single) {
        String text = single ? NumberOutput.toString((float) value, true) : NumberOutput.toString(value, true);
        if (!Double.isFinite(value) || (text.indexOf('E') < 0 && Math.abs(value) < 1e6)) {
            return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
        }
        BigDecimal number = new BigDecimal(text).stripTrailingZeros();
        int exponent = number.precision() - number.scale() - 1;
        if (exponent >= -4 && exponent < (single ? 6 : 15)) {
            return number.toPlainString();
        }
        int size = Math.abs(exponent);
        return number.scaleByPowerOfTen(-exponent).toPlainString()
                + (exponent < 0 ? "e-" : "e+")
                + (size < 10 ? "0" : "")
                + size;
    }
}
