package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import dev.corrosion.store.sqlite.rewrite.ValueType.Kind;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A decimal calculation in whole units of its last digit, such as cents, which SQLite does exactly and much faster than a call into
 * Java. The declared scale is not trusted, since earlier releases did not round: each row is tested, and Java gets the doubtful ones.
 *
 * @param doubts conditions of which one is true if {@code sql} may be wrong for a row
 * @param size is above the magnitude of the units, unless a doubt is true
 * @param isTerm whether {@code sql} gives an INTEGER below {@link #MAX_TERM} for the doubtful rows too
 */
record Units(String sql, List<String> doubts, int scale, double size, boolean isTerm) {

    private Units(String sql, List<String> doubts, int scale, double size) {
        this(sql, doubts, scale, size, false);
    }

    /** Smaller units are exact as a REAL, and the REAL of their decimal stands for no other. */
    private static final long MAX_REAL = 1_000_000_000_000_000L;

    /** Leaves room for a sum of 90 million rows of this size. */
    private static final long MAX_TERM = 100_000_000_000L;

    private static final long MAX_INTEGER = MAX_REAL / 10;

    /** With more digits after the point, most values would have too many units. */
    private static final int MAX_SCALE = 6;

    /** Adding 1.5 * 2^52 rounds to a whole number, faster than a function. */
    private static final String ROUNDED = " + 6755399441055744.0 - 6755399441055744.0";

    /** Bounds the length of the derived SQL, and the rounding errors of an {@link Estimate}. */
    private static final int MAX_TOKENS = 100;

    static boolean isShort(TypedSql sql, Expr value) {
        return sql.parsed.tokens(value).size() <= MAX_TOKENS;
    }

    /** Returns null unless the value is a decimal from sums and products of columns whose scales are declared. */
    static @Nullable Units of(TypedSql sql, Edits edits, Expr value) {
        ValueType type = sql.type(value);
        Units units = type.isDecimal() && isShort(sql, value) ? ofPart(sql, edits, value) : null;
        return units != null && units.scale == type.scale() && !units.doubts.isEmpty() ? units : null;
    }

    private static @Nullable Units ofPart(TypedSql sql, Edits edits, Expr part) {
        Expr node = part.bare();
        Reference name = sql.column(node);
        BigDecimal number = Types.number(sql, node);
        Units units = null;
        if (name != null && name.table() != null && !name.column().isGenerated()) {
            units = column(edits.text(node), sql.type(node));
        } else if (number != null) {
            BigDecimal whole = new BigDecimal(number.unscaledValue());
            units = whole.doubleValue() < MAX_REAL
                    ? new Units(whole.toPlainString(), List.of(), number.scale(), whole.doubleValue() + 1)
                    : null;
        } else if (node instanceof Expr.Cast cast && Types.isPlainDecimal(cast)) {
            units = ofPart(sql, edits, cast.value());
        } else if (node instanceof Expr.Unary minus && minus.prefix() == Expr.Unary.Prefix.MINUS) {
            Units value = ofPart(sql, edits, minus.operand());
            units = value == null ? null : new Units("(-" + value.sql + ")", value.doubts, value.scale, value.size);
        } else if (node instanceof Expr.Case choice && !choice.has(Select.class) && edits.isRepeatable(choice)) {
            units = choice(sql, edits, choice);
        } else if (node instanceof Expr.Binary operation) {
            Units left = ofPart(sql, edits, operation.left());
            Units right = ofPart(sql, edits, operation.right());
            units = left == null || right == null
                    ? null
                    : left.apply(operation.operator().sql(), right);
        }
        return units != null && units.scale <= MAX_SCALE ? units : null;
    }

    private static @Nullable Units choice(TypedSql sql, Edits edits, Expr.Case choice) {
        int scale = sql.type(choice).scale();
        Map<Span, String> values = new HashMap<>();
        Map<Span, String> doubts = new HashMap<>();
        double size = 0;
        for (Expr branch : sql.branches(choice)) {
            Units units = ofPart(sql, edits, branch);
            if (units == null || units.scale > scale) {
                return null;
            }
            values.put(branch.span(), units.withScale(scale).sql);
            doubts.put(branch.span(), units.doubts.isEmpty() ? "0" : String.join(" OR ", units.doubts));
            size = Math.max(size, units.withScale(scale).size);
        }
        return new Units(edits.text(choice, values), List.of(edits.text(choice, doubts)), scale, size);
    }

    private static @Nullable Units column(String column, ValueType type) {
        if (!(type.isDecimal() || type.kind() == Kind.INTEGER) || !type.hasScale()) {
            return null;
        }
        if (type.scale() == 0) {
            return new Units(column, List.of(column + " % " + MAX_INTEGER + " <> " + column), 0, MAX_INTEGER);
        }
        String power = power(type.scale());
        String units = bounded(column + " * " + power + ROUNDED);
        return new Units(units, List.of(units + " / " + power + ".0 <> " + column), type.scale(), MAX_TERM, true);
    }

    private @Nullable Units apply(String operator, Units right) {
        List<String> both =
                Stream.concat(doubts.stream(), right.doubts.stream()).distinct().toList();
        if (operator.equals("*")) {
            return new Units("(" + sql + " * " + right.sql + ")", both, scale + right.scale, size * right.size);
        }
        Units one = withScale(Math.max(scale, right.scale));
        Units other = right.withScale(one.scale);
        // SQLite goes on with a REAL after an overflow, which must stay too large to be taken for a result.
        return (operator.equals("+") || operator.equals("-")) && Math.min(one.size, other.size) < MAX_REAL
                ? new Units(
                        "(" + one.sql + " " + operator + " " + other.sql + ")", both, one.scale, one.size + other.size)
                : null;
    }

    private Units withScale(int larger) {
        int more = larger - scale;
        return more == 0
                ? this
                : new Units("(" + sql + " * " + power(more) + ")", doubts, larger, size * Math.pow(10, more));
    }

    /** Returns SQL for the nearest number, which is also exact, or else for {@code otherwise}. */
    String orElse(String otherwise) {
        return "iif(" + doubtful(MAX_REAL) + ", " + otherwise + ", " + sql
                + (scale == 0 ? "" : " / " + power(scale) + ".0") + ")";
    }

    /**
     * Returns SQL for the sum of all rows, whose values are {@code exact}. SQLite calculates an aggregate once, however often it is written.
     *
     * @param digits whether it may be a text
     */
    String sum(String exact, boolean digits) {
        String term = isTerm ? sql : bounded(sql);
        String sum = "sum(" + term + ")";
        String rest = DecimalFunctions.REST + "(" + exact + ", " + term + ", " + scale + ") FILTER (WHERE "
                + doubtful(MAX_TERM) + ")";
        return new Units(sum, List.of(rest + " NOTNULL"), scale, Double.POSITIVE_INFINITY)
                .orElse(DecimalFunctions.call(DecimalFunctions.OF_UNITS, digits, sum, String.valueOf(scale), rest));
    }

    private String doubtful(long limit) {
        String large = size <= limit ? "" : " OR " + sql + " NOT BETWEEN " + (1 - limit) + " AND " + (limit - 1);
        return String.join(" OR ", doubts) + large;
    }

    private static String bounded(String units) {
        return "(CAST(" + units + " AS INTEGER) % " + MAX_TERM + ")";
    }

    private static String power(int digits) {
        return "1" + "0".repeat(digits);
    }
}
