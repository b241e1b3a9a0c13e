package dev.corrosion.postgres.type;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Locale;

/** Decimal numbers. SQLite stores them as INTEGER or REAL where that keeps all digits, and otherwise as TEXT. */
final class NumericCodec implements Codec {

    private static final String NAME = "numeric";
    private static final int GROUP = 4;
    private static final int NEGATIVE = 0x4000;
    private static final int MAX_EXPONENT = 16_383;
    private static final FloatCodec INFINITE = new FloatCodec(NAME, false);

    @Override
    public void writeText(Object value, PgBuffer out) {
        if (value instanceof Long || value instanceof Integer) {
            out.writeDigits(((Number) value).longValue());
        } else if (value instanceof Double real && Double.isInfinite(real)) {
            out.writeText(real > 0 ? "Infinity" : "-Infinity");
        } else {
            out.writeText(decimal(value).toPlainString());
        }
    }

    private static BigDecimal decimal(Object value) {
        if (value instanceof Double real) {
            BigDecimal decimal = BigDecimal.valueOf(real).stripTrailingZeros();
            return decimal.scale() < 0 ? decimal.setScale(0) : decimal;
        } else if (value instanceof Number number) {
            return BigDecimal.valueOf(number.longValue());
        } else if (value instanceof String text) {
            try {
                return bounded(new BigDecimal(text.strip()), text);
            } catch (NumberFormatException e) {
                throw Codec.misfit(value, NAME);
            }
        }
        throw Codec.misfit(value, NAME);
    }

    /** A short text with a huge exponent would need gigabytes. */
    private static BigDecimal bounded(BigDecimal decimal, String text) {
        if (decimal.scale() > MAX_EXPONENT || (long) decimal.precision() - decimal.scale() > MAX_EXPONENT) {
            throw Codec.outOfRange(text, NAME);
        }
        return decimal;
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        if (value instanceof Double real && Double.isInfinite(real)) {
            out.writeShort(0)
                    .writeShort(0)
                    .writeShort(real > 0 ? 0xD000 : 0xF000)
                    .writeShort(0);
            return;
        }
        BigDecimal decimal = decimal(value);
        if (decimal.scale() < 0) {
            decimal = decimal.setScale(0);
        }
        int scale = decimal.scale();
        String digits = decimal.unscaledValue().abs().toString();
        if (digits.length() <= scale) {
            digits = "0".repeat(scale + 1 - digits.length()) + digits;
        }
        int whole = digits.length() - scale;
        String padded =
                "0".repeat((GROUP - whole % GROUP) % GROUP) + digits + "0".repeat((GROUP - scale % GROUP) % GROUP);
        writeGroups(padded, (whole + GROUP - 1) / GROUP - 1, decimal.signum() < 0, scale, out);
    }

    private static void writeGroups(String padded, int weight, boolean negative, int scale, PgBuffer out) {
        int first = 0;
        int end = padded.length();
        while (first < end && padded.startsWith("0000", first)) {
            first += GROUP;
        }
        while (end > first && padded.startsWith("0000", end - GROUP)) {
            end -= GROUP;
        }
        out.writeShort((end - first) / GROUP);
        out.writeShort(first == end ? 0 : weight - first / GROUP);
        out.writeShort(negative ? NEGATIVE : 0);
        out.writeShort(scale);
        for (int i = first; i < end; i += GROUP) {
            out.writeShort(Integer.parseInt(padded, i, i + GROUP, 10));
        }
    }

    @Override
    public Object parse(String text) {
        String number = text.strip();
        String special = number.toLowerCase(Locale.ROOT);
        if (special.equals("nan") || special.endsWith("inf") || special.endsWith("infinity")) {
            return INFINITE.parse(number); // which refuses NaN
        }
        try {
            return stored(bounded(new BigDecimal(number.replace("_", "")), text));
        } catch (NumberFormatException e) {
            throw Codec.invalid(text, NAME);
        }
    }

    @Override
    public Object read(ByteBuffer in) {
        if (in.remaining() < 8) {
            throw Codec.invalidBinary(NAME);
        }
        int groups = in.getShort();
        int weight = in.getShort();
        int sign = in.getShort() & 0xFFFF;
        int scale = in.getShort() & 0xFFFF;
        if (sign == 0xD000 || sign == 0xF000) {
            return sign == 0xD000 ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
        } else if (sign == 0xC000) {
            throw new PgException("0A000", "SQLite has no NaN; use NULL");
        }
        if (groups < 0 || in.remaining() != 2 * groups || (sign != 0 && sign != NEGATIVE)) {
            throw Codec.invalidBinary(NAME);
        }
        StringBuilder digits = new StringBuilder(sign == 0 ? "0" : "-0");
        for (int i = 0; i < groups; i++) {
            int group = in.getShort();
            if (group < 0 || group > 9999) {
                throw Codec.invalidBinary(NAME);
            }
            String text = Integer.toString(group);
            digits.append("0".repeat(GROUP - text.length())).append(text);
        }
        BigDecimal exact = new BigDecimal(new BigInteger(digits.toString()), GROUP * (groups - 1 - weight));
        return stored(exact.scale() < scale ? exact.setScale(scale) : exact);
    }

    private static Object stored(BigDecimal decimal) {
        try {
            return decimal.longValueExact();
        } catch (ArithmeticException e) {
            double real = decimal.doubleValue();
            boolean exact = !Double.isInfinite(real) && BigDecimal.valueOf(real).compareTo(decimal) == 0;
            return exact ? (Object) real : decimal.toPlainString();
        }
    }
}
