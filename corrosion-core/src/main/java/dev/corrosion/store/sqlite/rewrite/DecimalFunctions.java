package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.internal.Texts;
import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.Decimals;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** The SQL functions that rewritten statements call. They take numbers, or their digits as text. */
public final class DecimalFunctions {

    static final String PREFIX = "decimal_";

    /** Returns the number that a column stores. Arguments: the value, precision, scale, and the column's name. */
    static final String STORE = "decimal_store";

    /** Returns the digits of a value with at least a scale. */
    static final String TEXT = "decimal_text";

    /** Returns the whole part of a value for 0, and else that group of the digits after its point. */
    static final String PART = "decimal_part";

    /** Sums up by how much values exceed their {@link Units}. Arguments: the value, its units, and their scale. */
    static final String REST = "decimal_rest";

    /** A calculation whose arguments are a sum of units, their scale, and the {@link #REST}. */
    static final String OF_UNITS = "of_units";

    /** Ends the name of a division that gives NULL for the divisor zero, as SQLite's does. */
    static final String OR_NULL = "_or_null";

    static final int PARTS = 3;
    private static final int PART_DIGITS = 12;
    private static final int MAX_SHOWN = 40;

    private interface Body {
        @Nullable BigDecimal apply(Scalar call, BigDecimal first) throws SQLException;
    }

    private DecimalFunctions() {}

    /** @param digits whether the function returns all digits as text, instead of the nearest number */
    static String name(String calculation, boolean digits) {
        return PREFIX + calculation + (digits ? "_text" : "");
    }

    static String call(String calculation, boolean digits, String... arguments) {
        return name(calculation, digits) + "(" + String.join(", ", arguments) + ")";
    }

    static boolean hasOperator(String sql) {
        return Stream.of("add", "subtract", "multiply", "divide", "remainder")
                .anyMatch(name -> sql.contains(PREFIX + name));
    }

    public static void install(Connection connection) throws SQLException {
        for (boolean digits : new boolean[] {false, true}) {
            binary(connection, "add", digits, BigDecimal::add);
            binary(connection, "subtract", digits, BigDecimal::subtract);
            binary(connection, "multiply", digits, BigDecimal::multiply);
            division(connection, "divide", digits, Decimals::divide);
            division(
                    connection, "remainder", digits, (a, b) -> a.remainder(b).setScale(Math.max(a.scale(), b.scale())));
            binary(connection, "round", digits, (value, scale) -> Decimals.round(value, scale.longValue()));
            binary(connection, "trunc", digits, (a, scale) -> Decimals.round(a, scale.longValue(), RoundingMode.DOWN));
            scalar(connection, "cast", digits, 3, (call, value) -> call.type()
                    .fit(value, () -> "the type of its CAST"));
            scalar(connection, "of_parts", digits, PARTS, DecimalFunctions::ofParts);
            scalar(connection, OF_UNITS, digits, 3, DecimalFunctions::ofUnits);
            create(connection, name("sum", digits), 1, new Total(digits, BigDecimal::add, false));
            create(connection, name("avg", digits), 1, new Total(digits, BigDecimal::add, true));
        }
        Extremes.install(connection);
        binary(connection, "least", true, BigDecimal::min);
        binary(connection, "greatest", true, BigDecimal::max);
        scalar(connection, "nullif", true, 2, (call, left) -> {
            BigDecimal right = required(call.value(1));
            return right != null && left.compareTo(right) == 0 ? null : left;
        });
        create(connection, REST, 3, new Rest());
        create(connection, name("min", true), 1, new Total(true, BigDecimal::min, false));
        create(connection, name("max", true), 1, new Total(true, BigDecimal::max, false));
        scalar(connection, "abs", true, 1, (call, value) -> value.abs());
        scalar(connection, "floor", true, 1, (call, value) -> value.setScale(0, RoundingMode.FLOOR));
        scalar(connection, "ceil", true, 1, (call, value) -> value.setScale(0, RoundingMode.CEILING));
        create(connection, PART, 2, new Scalar(false, (call, value) -> part(value, call.integer(1))));
        create(connection, TEXT, 2, new Conversion(false));
        create(connection, STORE, 4, new Conversion(true));
    }

    private static void create(Connection connection, String name, int arguments, Function function)
            throws SQLException {
        Function.create(connection, name, function, arguments, Function.FLAG_DETERMINISTIC);
    }

    private static void scalar(Connection connection, String name, boolean digits, int arguments, Body body)
            throws SQLException {
        create(connection, name(name, digits), arguments, new Scalar(digits, body));
    }

    private static void binary(Connection connection, String name, boolean digits, BinaryOperator<BigDecimal> operator)
            throws SQLException {
        scalar(connection, name, digits, 2, (call, left) -> {
            BigDecimal right = required(call.value(1));
            return right == null ? null : operator.apply(left, right);
        });
    }

    private static void division(
            Connection connection, String name, boolean digits, BinaryOperator<BigDecimal> operator)
            throws SQLException {
        binary(connection, name, digits, (left, right) -> {
            if (right.signum() == 0) {
                throw Decimals.refusal(
                        left.toPlainString() + " is divided by zero; to get NULL, write x / nullif(y, 0)");
            }
            return operator.apply(left, right);
        });
        scalar(connection, name + OR_NULL, digits, 2, (call, left) -> {
            BigDecimal right = required(call.value(1));
            return right == null || right.signum() == 0 ? null : operator.apply(left, right);
        });
    }

    private static BigDecimal part(BigDecimal value, int part) {
        BigDecimal units = Decimals.round(value, (PARTS - 1L) * PART_DIGITS)
                .movePointRight(part * PART_DIGITS)
                .setScale(0, RoundingMode.DOWN);
        if (part == 0 && !(Decimals.nearest(units) instanceof Long)) {
            throw Decimals.refusal(value.toPlainString() + " is too large for a window; write CAST(x AS REAL)");
        }
        return part == 0 ? units : new BigDecimal(units.unscaledValue().remainder(BigInteger.TEN.pow(PART_DIGITS)));
    }

    private static BigDecimal ofParts(Scalar call, BigDecimal whole) throws SQLException {
        BigDecimal sum = whole;
        for (int part = 1; part < PARTS; part++) {
            sum = sum.add(BigDecimal.valueOf(call.whole(part), part * PART_DIGITS));
        }
        return sum.stripTrailingZeros();
    }

    private static BigDecimal ofUnits(Scalar call, BigDecimal units) throws SQLException {
        BigDecimal sum = units.movePointLeft(call.integer(1));
        BigDecimal rest = required(call.value(2));
        return rest == null ? sum : sum.add(rest);
    }

    private static @Nullable BigDecimal required(@Nullable Object value) {
        BigDecimal decimal = Decimals.of(value);
        if (decimal == null && value != null) {
            String shown =
                    value instanceof byte[] ? "a BLOB" : "'" + Texts.shortened(value.toString(), MAX_SHOWN) + "'";
            throw Decimals.refusal("calculation has met " + shown
                    + ", which is no finite number; correct the value, or calculate with CAST(x AS REAL)");
        }
        return decimal;
    }

    private static Object returned(BigDecimal value, boolean digits) {
        BigDecimal bounded = Decimals.bounded(value);
        return digits ? bounded.toPlainString() : Decimals.nearest(bounded);
    }

    /** A function of one row. Each look at an argument is a call into SQLite, which takes most of the time. */
    private abstract static class Call extends ValueFunction {

        abstract @Nullable Object compute() throws SQLException;

        @Override
        protected final void xFunc() throws SQLException {
            try {
                answer(compute());
            } catch (ArithmeticException e) {
                error(e.getMessage());
            }
        }

        final int integer(int index) throws SQLException {
            return value_int(index);
        }

        final long whole(int index) throws SQLException {
            return value_long(index);
        }

        final DecimalType type() throws SQLException {
            return new DecimalType(value_int(1), Math.min(value_int(2), Decimals.MAX_DIGITS));
        }
    }

    private static final class Scalar extends Call {
        private final boolean digits;
        private final Body body;

        Scalar(boolean digits, Body body) {
            this.digits = digits;
            this.body = body;
        }

        @Override
        @Nullable Object compute() throws SQLException {
            BigDecimal first = required(value(0));
            BigDecimal value = first == null ? null : body.apply(this, first);
            return value == null ? null : returned(value, digits);
        }
    }

    /** Leaves a value that is no number as it is, like a column. */
    private static final class Conversion extends Call {
        private final boolean stores;

        Conversion(boolean stores) {
            this.stores = stores;
        }

        @Override
        @Nullable Object compute() throws SQLException {
            Object value = value(0);
            BigDecimal decimal = Decimals.of(value);
            if (decimal == null || (stores && isWholeForInteger(value))) {
                return value;
            }
            return stores
                    ? type().stored(decimal, this::column)
                    : returned(Decimals.withScale(decimal, Math.min(integer(1), Decimals.MAX_DIGITS)), true);
        }

        /** The shortest decimal of a large REAL has zeros in place of the last digits that an integer column gets. */
        private boolean isWholeForInteger(@Nullable Object value) throws SQLException {
            return value instanceof Double real && real == Math.rint(real) && type().equals(DecimalType.WHOLE);
        }

        private String column() {
            try {
                return "the column " + value_text(3);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static final class Rest extends Total {

        Rest() {
            super(true, BigDecimal::add, false);
        }

        @Override
        BigDecimal term(BigDecimal value) throws SQLException {
            return value.subtract(BigDecimal.valueOf(value_long(1), value_int(2)));
        }
    }

    /** The driver copies it for each group. */
    private static class Total extends Function.Aggregate {
        private final boolean digits;
        private final BinaryOperator<BigDecimal> step;
        private final boolean average;
        private BigDecimal sum = BigDecimal.ZERO;
        private long count;

        Total(boolean digits, BinaryOperator<BigDecimal> step, boolean average) {
            this.step = step;
            this.digits = digits;
            this.average = average;
        }

        BigDecimal term(BigDecimal value) throws SQLException {
            return value;
        }

        @Override
        protected void xStep() throws SQLException {
            try {
                BigDecimal value = required(
                        switch (value_type(0)) {
                            case Codes.SQLITE_INTEGER -> value_long(0);
                            case Codes.SQLITE_FLOAT -> value_double(0);
                            case Codes.SQLITE_NULL -> null;
                            default -> value_text(0);
                        });
                if (value != null) {
                    sum = count++ == 0 ? term(value) : Decimals.bounded(step.apply(sum, term(value)));
                }
            } catch (ArithmeticException e) {
                error(e.getMessage());
            }
        }

        @Override
        protected void xFinal() throws SQLException {
            if (count > 0) {
                BigDecimal total = average ? Decimals.divide(sum, BigDecimal.valueOf(count)) : sum;
                Object value = digits ? total.toPlainString() : Decimals.nearest(total);
                if (value instanceof Long whole) {
                    result(whole.longValue());
                } else if (value instanceof Double real) {
                    result(real.doubleValue());
                } else {
                    result((String) value);
                }
            }
        }
    }
}
