package dev.corrosion.cli.data;

import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.SqlValues;
import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the numbers of one file. Throws {@link IllegalArgumentException} for one that is ambiguous or cannot be stored. */
final class Numbers {

    /** Decimal mark, with the signs that may stand between thousands beside it. */
    enum Mark {
        POINT('.', ','),
        COMMA(',', '.');

        private final char sign;
        private final Pattern plain;
        private final Pattern grouped;

        Mark(char sign, char thousands) {
            this.sign = sign;
            this.plain = Pattern.compile("[-+]?(\\d+([" + sign + "]\\d*)?|[" + sign + "]\\d+)([eE][-+]?\\d{1,4})?");
            this.grouped = Pattern.compile(
                    "[-+]?[1-9]\\d{0,2}([" + thousands + " '\u00A0\u202F])\\d{3}(\\1\\d{3})*([" + sign + "]\\d+)?");
        }

        /** Returns the number as programs write it, or null if it is none with this mark. */
        private @Nullable String normalize(String text) {
            if (plain.matcher(text).matches()) {
                return text.replace(sign, '.');
            }
            Matcher groups = grouped.matcher(text);
            return groups.matches() ? text.replace(groups.group(1), "").replace(sign, '.') : null;
        }
    }

    /** Enough for each digit of the largest REAL. */
    private static final int MAX_LENGTH = 500;

    /** Digits that a REAL always keeps. */
    private static final int SAFE_DIGITS = 15;

    private static final Pattern AS_EXPORTED =
            Pattern.compile("0|-?[1-9]\\d{0,18}|-?(0|[1-9]\\d{0,17})\\.(0|\\d{0,20}[1-9])(E-?\\d{1,3})?");

    private final @Nullable Mark given;
    private final char separator;

    /** A number like 1.234 that was read with the mark that is usual for the separator. */
    private @Nullable String assumed;

    private boolean hasUnusualMark;

    /** @param given mark that the user has named */
    Numbers(@Nullable Mark given, char separator) {
        this.given = given;
        this.separator = separator;
    }

    /** Reads a number as people write it. Returns null if the text is none. */
    @Nullable Object read(String text, ColumnKind kind) {
        if (isShortInteger(text)) {
            return Long.valueOf(text);
        } else if (text.equals("Infinity") || text.equals("-Infinity")) {
            return Double.valueOf(text);
        } else if (text.length() > MAX_LENGTH) {
            return null;
        }
        String signed = text.replace('\u2212', '-');
        String plain = given == null ? withEitherMark(signed, kind) : given.normalize(signed);
        return plain == null ? null : exact(plain, kind);
    }

    private static boolean isShortInteger(String text) {
        boolean digits = !text.isEmpty() && text.length() <= SAFE_DIGITS;
        for (int i = 0; digits && i < text.length(); i++) {
            digits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return digits;
    }

    private @Nullable String withEitherMark(String text, ColumnKind kind) {
        String usual = (separator == ';' ? Mark.COMMA : Mark.POINT).normalize(text);
        String unusual = (separator == ';' ? Mark.POINT : Mark.COMMA).normalize(text);
        if (usual == null) {
            hasUnusualMark |= unusual != null;
        } else if (unusual != null && !unusual.equals(usual)) {
            if (!usual.contains(".") || (kind == ColumnKind.INTEGER && separator != ',')) {
                throw ambiguous(text);
            }
            assumed = text;
        }
        if (hasUnusualMark && assumed != null) {
            throw ambiguous(assumed);
        }
        return usual == null ? unusual : usual;
    }

    private static IllegalArgumentException ambiguous(String text) {
        return new IllegalArgumentException(
                "'" + text
                        + "' may have decimals or thousands in this file: name the decimal mark with --decimal comma or --decimal point");
    }

    /** Whether SQLite takes the text for a number. */
    static boolean isPlain(String text) {
        return text.length() <= MAX_LENGTH && Mark.POINT.plain.matcher(text).matches();
    }

    /** Returns the number if export writes one like this, otherwise the text, such as 007 or 1.10. */
    static Object asExported(String text) {
        Object number = AS_EXPORTED.matcher(text).matches() ? stored(text, ColumnKind.ANY) : null;
        return number == null ? text : number;
    }

    /** Converts a number as programs write it. Only fractions for a column of floating-point numbers are rounded. */
    static Object exact(String plain, ColumnKind kind) {
        Object number = stored(plain, kind);
        if (number == null) {
            throw new IllegalArgumentException(
                    "'" + plain + "' would lose digits: round it, or declare the column as TEXT");
        }
        return number;
    }

    private static @Nullable Object stored(String plain, ColumnKind kind) {
        BigDecimal decimal = new BigDecimal(plain);
        double real = Double.parseDouble(plain);
        if (Double.isInfinite(real) || (real == 0 && decimal.signum() != 0)) {
            return null;
        }
        boolean integer = plain.indexOf('.') < 0 && plain.indexOf('e') < 0 && plain.indexOf('E') < 0;
        if (kind != ColumnKind.REAL
                && (integer || kind != ColumnKind.ANY)
                && SqlValues.stored(decimal) instanceof Long whole) {
            return whole;
        }
        BigDecimal printed = BigDecimal.valueOf(real);
        if (printed.compareTo(decimal) == 0 || (kind == ColumnKind.REAL && !integer)) {
            return real;
        }
        return Decimals.isPrinted(decimal, real) && (!integer || kind == ColumnKind.REAL) ? real : null;
    }
}
