package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.DecimalType;
import dev.corrosion.store.sqlite.rewrite.ValueType.Kind;
import org.jspecify.annotations.Nullable;

/**
 * SQLite's own value of a decimal calculation, which is what an index has. It differs from the exact value {@code x} by at most
 * {@code absolute + relative * abs(x)}.
 *
 * @param size bound of {@code abs(x)}; may be infinite
 * @param real whether SQLite's value is never an INTEGER, and so is not divided as one
 * @param sorts whether it sorts different exact values rightly. It may still tell equal ones apart, such as 0.1 * 3 and 0.3 * 1
 * @param indexed whether an index may have it
 */
record Estimate(
        String sql, double size, double absolute, double relative, boolean real, boolean sorts, boolean indexed) {

    /** Bounds the relative error of reading a number, and of one operation. */
    private static final double STEP = Math.ulp(1.0);

    /** A decimal quotient has 16 digits. */
    private static final double QUOTIENT = 1e-15;

    /** Rows of earlier releases may exceed the declared precision. */
    private static final double MIN_SIZE = 1e12;

    /** A column stores each whole number below this as an INTEGER. */
    private static final double MAX_WHOLE = 0x1p63;

    /** Returns null if its error has no known bound. */
    static @Nullable Estimate of(@Nullable Formula formula) {
        if (formula instanceof Formula.Name name) {
            return column(name);
        }
        if (formula instanceof Formula.Literal literal) {
            boolean real = !literal.sql().chars().allMatch(Character::isDigit);
            return new Estimate(literal.sql(), literal.value().doubleValue(), 0, STEP, real, true, false);
        }
        if (formula instanceof Formula.Operation operation) {
            Estimate left = of(operation.left());
            Estimate right = of(operation.right());
            return left == null || right == null ? null : left.apply(operation, right);
        }
        if (formula instanceof Formula.Negation negation) {
            Estimate value = of(negation.value());
            return value == null ? null : value.as("(-" + value.sql + ")", value.real);
        }
        if (formula instanceof Formula.Cast cast) {
            // Hibernate casts each decimal column, which an index does not.
            Estimate value = of(cast.value());
            return value == null || isNumberColumn(cast.value())
                    ? value
                    : value.as("CAST(" + value.sql + " AS " + cast.type() + ")", false);
        }
        if (formula instanceof Formula.Call call) {
            Estimate value = of(call.value());
            return value == null ? null : value.call(call.name(), call.second());
        }
        if (formula instanceof Formula.Generated column) {
            // Rounding keeps the order, since SQLite stores the value without it.
            Estimate value = of(column.expression());
            return value == null
                    ? null
                    : new Estimate(
                            column.sql(),
                            value.size + 1,
                            value.absolute + (column.scale() < 0 ? 0 : Math.pow(10, -column.scale())),
                            value.relative,
                            false,
                            value.sorts,
                            column.indexed() || value.indexed);
        }
        return null;
    }

    private static @Nullable Estimate column(Formula.Name name) {
        Formula.Declared declared = name.column().get();
        if (declared == null) {
            return null;
        }
        DecimalType type = DecimalType.of(declared.type());
        double size = type != null && type.precision() > 0
                ? Math.max(MIN_SIZE, Math.pow(10, type.precision() - type.scale()))
                : name.type().kind() == Kind.INTEGER ? MAX_WHOLE : Double.POSITIVE_INFINITY;
        return new Estimate(name.sql(), size, 0, STEP, false, true, declared.indexed());
    }

    private static boolean isNumberColumn(Formula formula) {
        return formula instanceof Formula.Cast cast
                ? isNumberColumn(cast.value())
                : formula instanceof Formula.Name name
                        && (name.type().isDecimal() || name.type().kind() == Kind.INTEGER);
    }

    private Estimate as(String text, boolean isReal) {
        return new Estimate(text, size, absolute, relative, isReal, sorts, indexed);
    }

    private Estimate call(String name, Formula.@Nullable Literal second) {
        String text = name + "(" + sql + (second == null ? "" : ", " + second.sql()) + ")";
        double other = second == null ? 0 : second.value().doubleValue();
        return name.equals("round")
                ? new Estimate(text, size + 1, absolute + Math.pow(10, -(int) other), relative, true, false, indexed)
                : new Estimate(text, Math.max(size, other), absolute, relative, false, absolute == 0 && sorts, indexed);
    }

    private @Nullable Estimate apply(Formula.Operation operation, Estimate right) {
        double bound;
        double error;
        double share = relative + right.relative + STEP;
        switch (operation.operator()) {
            case "+", "-" -> {
                // Digits cancel out only as far as the smaller operand has them.
                double smaller = Math.min(size, right.size);
                double cancelled = smaller * share;
                // A stored REAL with a fraction is off by a quarter at most.
                boolean stored = isNumberColumn(operation.left())
                        && isNumberColumn(operation.right())
                        && smaller < MAX_WHOLE / 2;
                bound = size + right.size;
                error = absolute + right.absolute + (stored ? Math.min(cancelled, 0.5) : cancelled);
            }
            case "*" -> {
                bound = times(size, right.size);
                error = times(absolute, right.size + right.absolute) + times(right.absolute, size);
            }
            case "/" -> {
                boolean constant = operation.right() instanceof Formula.Literal && right.size > 0;
                if (right.absolute > 0 || (absolute > 0 && !constant)) {
                    return null;
                }
                bound = constant ? size / right.size : Double.POSITIVE_INFINITY;
                error = (constant ? absolute / right.size : 0) + (real || right.real ? 0 : 1);
                share += QUOTIENT;
            }
            default -> {
                return null;
            }
        }
        ValueType type = operation.type();
        return new Estimate(
                "(" + sql + " " + operation.operator() + " " + right.sql + ")",
                bound,
                error,
                share,
                real || right.real,
                error == 0 || (type.hasScale() && 4 * error < Math.pow(10, -type.scale())),
                indexed || right.indexed);
    }

    private static double times(double one, double other) {
        return one == 0 || other == 0 ? 0 : one * other;
    }
}
