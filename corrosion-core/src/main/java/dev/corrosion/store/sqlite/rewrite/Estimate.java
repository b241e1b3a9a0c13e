package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import dev.corrosion.store.sqlite.rewrite.ValueType.Kind;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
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

    private static final Set<String> FUNCTIONS = Set.of("abs", "coalesce", "ifnull", "round");

    /** Returns null if its error has no known bound. */
    static @Nullable Estimate of(TypedSql sql, Expr part, Function<Expr.Name, @Nullable Estimate> columns) {
        Expr node = part.bare();
        BigDecimal number = Types.number(sql, node);
        if (number != null) {
            String text = sql.parsed.text(node);
            return new Estimate(text, number.doubleValue(), 0, STEP, !text.matches("[\\d_]+"), true, false);
        } else if (node instanceof Expr.Name name) {
            return columns.apply(name);
        }
        Estimate first = !node.children().isEmpty() && node.children().get(0) instanceof Expr operand
                ? of(sql, operand, columns)
                : null;
        if (first == null) {
            return null;
        } else if (node instanceof Expr.Binary operation) {
            Estimate right = of(sql, operation.right(), columns);
            return right == null ? null : first.apply(sql, operation, right);
        } else if (node instanceof Expr.Unary minus && minus.prefix() == Expr.Unary.Prefix.MINUS) {
            return first.as("(-" + first.sql + ")", first.real);
        } else if (node instanceof Expr.Cast cast && Types.isPlainDecimal(cast)) {
            // Hibernate casts each decimal column, which an index does not.
            return isNumberColumn(sql, cast)
                    ? first
                    : first.as("CAST(" + first.sql + " AS " + cast.type() + ")", false);
        } else if (node instanceof Expr.Call call && FUNCTIONS.contains(SqlNames.lower(call.name()))) {
            List<Expr> arguments = call.arguments();
            BigDecimal second = arguments.size() == 2 ? Types.number(sql, arguments.get(1)) : null;
            return arguments.size() == 1 || second != null
                    ? first.call(
                            SqlNames.lower(call.name()),
                            second == null ? "" : ", " + sql.parsed.text(arguments.get(1)),
                            second == null ? 0 : second.doubleValue())
                    : null;
        }
        return null;
    }

    /** @param indexed whether the table has an index on any expression */
    static Estimate column(String sql, Column column, boolean indexed) {
        DecimalType type =
                DecimalType.of(Objects.requireNonNull(column.declared()).type());
        double size = type != null && type.precision() > 0
                ? Math.max(MIN_SIZE, Math.pow(10, type.precision() - type.scale()))
                : column.type().kind() == Kind.INTEGER ? MAX_WHOLE : Double.POSITIVE_INFINITY;
        return new Estimate(sql, size, 0, STEP, false, true, indexed);
    }

    /**
     * Returns the estimate of a generated column with this expression. Rounding keeps the order, since SQLite stores the value without it.
     *
     * @param scale to which its exact value is rounded; negative if it is not
     */
    Estimate storedIn(String column, int scale, boolean hasIndex) {
        double rounding = scale < 0 ? 0 : Math.pow(10, -scale);
        return new Estimate(column, size + 1, absolute + rounding, relative, false, sorts, hasIndex || indexed);
    }

    private static boolean isNumberColumn(TypedSql sql, Expr value) {
        if (value.bare() instanceof Expr.Cast cast) {
            return isNumberColumn(sql, cast.value());
        }
        Reference name = sql.column(value);
        return name != null
                && !name.column().isGenerated()
                && (sql.type(value).isDecimal() || sql.type(value).kind() == Kind.INTEGER);
    }

    private Estimate as(String text, boolean isReal) {
        return new Estimate(text, size, absolute, relative, isReal, sorts, indexed);
    }

    /** @param other value of the second argument */
    private Estimate call(String name, String moreArguments, double other) {
        String text = name + "(" + sql + moreArguments + ")";
        return name.equals("round")
                ? new Estimate(text, size + 1, absolute + Math.pow(10, -(int) other), relative, true, false, indexed)
                : new Estimate(text, Math.max(size, other), absolute, relative, false, absolute == 0 && sorts, indexed);
    }

    private @Nullable Estimate apply(TypedSql tree, Expr.Binary operation, Estimate right) {
        double bound;
        double error;
        double share = relative + right.relative + STEP;
        switch (operation.operator()) {
            case ADD, SUBTRACT -> {
                // Digits cancel out only as far as the smaller operand has them.
                double smaller = Math.min(size, right.size);
                double cancelled = smaller * share;
                // A stored REAL with a fraction is off by a quarter at most.
                boolean stored = isNumberColumn(tree, operation.left())
                        && isNumberColumn(tree, operation.right())
                        && smaller < MAX_WHOLE / 2;
                bound = size + right.size;
                error = absolute + right.absolute + (stored ? Math.min(cancelled, 0.5) : cancelled);
            }
            case MULTIPLY -> {
                bound = times(size, right.size);
                error = times(absolute, right.size + right.absolute) + times(right.absolute, size);
            }
            case DIVIDE -> {
                boolean constant = operation.right().bare() instanceof Expr.Literal && right.size > 0;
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
        ValueType type = tree.type(operation);
        String text = "(" + sql + " " + operation.operator().sql() + " " + right.sql + ")";
        boolean keepsOrder = error == 0 || (type.hasScale() && 4 * error < Math.pow(10, -type.scale()));
        return new Estimate(text, bound, error, share, real || right.real, keepsOrder, indexed || right.indexed);
    }

    private static double times(double one, double other) {
        return one == 0 || other == 0 ? 0 : one * other;
    }
}
