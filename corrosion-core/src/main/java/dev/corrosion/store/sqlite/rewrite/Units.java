package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import dev.corrosion.store.sqlite.rewrite.ValueType.Kind;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A decimal calculation in whole units of its last digit, such as cents, which SQLite does exactly and much faster than a call into
 * Java. The declared scale is not trusted, since earlier releases did not round: each row is tested, and Java gets the doubtful ones.
 *
 * @param doubts conditions of which one is true if {@code sql} may be wrong for a row
 * @param size is above the magnitude of the units, unless a doubt is true
 */
record Units(String sql, List<String> doubts, int scale, double size) {

    /** Smaller units are exact as a REAL, and the REAL of their decimal stands for no other. */
    private static final long MAX_REAL = 1_000_000_000_000_000L;

    /** Leaves room for a sum of 67 million rows of this size. */
    private static final long MAX_TERM = 1L << 37;

    /** Makes an INTEGER within {@link #MAX_TERM} of any value, by keeping its last 38 bits with their sign. */
    private static final String BOUNDED = " << 26 >> 26)";

    /** Makes an INTEGER of a REAL, by cutting off its fraction. */
    private static final String CUT = " | 0)";

    private static final long MAX_INTEGER = MAX_REAL / 10;

    /** With more digits after the point, most values would have too many units. */
    private static final int MAX_SCALE = 6;

    /** Bounds the length of the derived SQL, and the rounding errors of an {@link Estimate}. */
    private static final int MAX_TOKENS = 100;

    static boolean isShort(TypedSql sql, Expr value) {
        return sql.parsed.tokens(value).size() <= MAX_TOKENS;
    }

    /** Returns null unless the value is a decimal from sums and products of columns whose scales are declared. */
    static @Nullable Units of(TypedSql sql, Edits edits, Expr value) {
        ValueType type = sql.type(value);
        Units units = type.isDecimal() && type.hasScale() && isShort(sql, value) ? ofPart(sql, edits, value) : null;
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
            units = left == null || right == null ? null : left.apply(operation.operator(), right);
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
        if (!(type.isDecimal() || type.kind() == Kind.INTEGER) || !type.hasScale() || type.scale() > MAX_SCALE) {
            return null;
        }
        if (type.scale() == 0) {
            return new Units(column, List.of(column + " % " + MAX_INTEGER + " <> " + column), 0, MAX_INTEGER);
        }
        // The number of operators decides the cost of a row. So the factor is slightly too large, which makes
        // cutting off the fraction as good as rounding, and the remainder both cuts and bounds.
        String product =
                column + " * " + power(type.scale()) + "." + "0".repeat(Decimals.REAL_DIGITS - 1 - type.scale()) + "1";
        String doubt = product + " % " + MAX_TERM + " / " + power(type.scale()) + ".0 <> " + column;
        return new Units("(" + product + CUT, List.of(doubt), type.scale(), MAX_TERM);
    }

    private @Nullable Units apply(Operator operator, Units right) {
        if (operator == Operator.MULTIPLY) {
            return with(operator, right, scale + right.scale, size * right.size);
        } else if (operator != Operator.ADD && operator != Operator.SUBTRACT) {
            return null;
        }
        Units one = withScale(Math.max(scale, right.scale));
        Units other = right.withScale(one.scale);
        // SQLite goes on with a REAL after an overflow, which must stay too large to be taken for a result.
        Units small = one.size < MAX_REAL ? other : other.within(MAX_REAL);
        return one.with(operator, small, one.scale, one.size + small.size);
    }

    private Units with(Operator operator, Units right, int newScale, double newSize) {
        String both = "(" + sql + " " + operator.sql() + " " + right.sql + ")";
        return new Units(both, union(doubts, right.doubts), newScale, newSize);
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
     * @param isOnce whether there is a single sum, whose call into Java takes less time than compiling the SQL that avoids it
     */
    String sum(String exact, boolean digits, boolean isOnce) {
        String term = (sql.endsWith(CUT) ? sql.substring(0, sql.length() - CUT.length()) : "(" + sql) + BOUNDED;
        String sum = "sum" + term;
        String rest = DecimalFunctions.REST + "(" + exact + ", " + term + ", " + scale + ") FILTER (WHERE "
                + doubtful(MAX_TERM) + ")";
        String inJava = DecimalFunctions.call(DecimalFunctions.OF_UNITS, digits, sum, String.valueOf(scale), rest);
        return isOnce
                ? inJava
                : new Units(sum, List.of(rest + " NOTNULL"), scale, Double.POSITIVE_INFINITY).orElse(inJava);
    }

    private String doubtful(long limit) {
        return String.join(" OR ", within(limit).doubts);
    }

    /** Returns these units, with a doubt for the rows in which they are not below a limit. */
    private Units within(long limit) {
        String large = sql + " NOT BETWEEN " + (1 - limit) + " AND " + (limit - 1);
        return size <= limit ? this : new Units(sql, union(doubts, List.of(large)), scale, limit);
    }

    private static List<String> union(List<String> doubts, List<String> more) {
        Set<String> all = new LinkedHashSet<>(doubts);
        all.addAll(more);
        return List.copyOf(all);
    }

    private static String power(int digits) {
        return "1" + "0".repeat(digits);
    }
}
