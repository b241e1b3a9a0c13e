package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.type.PgType;
import java.util.List;
import java.util.Set;

/**
 * Lets the node recognize increments. The SQL for an addition checks its range or calls a function, which hides that a column is set to
 * itself plus a value. So the same sum follows with plain operators, in a branch that is never taken.
 */
final class PlainSums {

    private static final Set<PgType> EXACT = Set.of(PgType.INT2, PgType.INT4, PgType.INT8, PgType.NUMERIC);

    private PlainSums() {}

    static boolean isSum(Expr value) {
        return unconverted(value) instanceof Expr.Call call
                && call.parts().size() == 2
                && Set.of("+", "-").contains(call.routine().name())
                && (EXACT.contains(call.type()) || call.type() == PgType.FLOAT8 || call.type() == PgType.UNKNOWN);
    }

    /** Returns the SQL for the value of an assignment. */
    static String assigned(Query.Assignment set, ExpressionEmitter expressions) {
        String value = expressions.value(set.value());
        Expr sum = set.sum();
        return sum != null
                        && sum.contains(part -> part instanceof Expr.Column column
                                && set.columns().contains(column.name()))
                ? "iif(1," + value + ',' + plain(sum, expressions) + ')'
                : value;
    }

    private static String plain(Expr value, ExpressionEmitter expressions) {
        Expr bare = unconverted(value);
        List<Expr> parts = bare.parts();
        if (bare instanceof Expr.Call call && isSum(bare)) {
            return '('
                    + plain(parts.get(0), expressions)
                    + ' '
                    + call.routine().name()
                    + ' '
                    + plain(parts.get(1), expressions)
                    + ')';
        } else if (bare.is(Expr.Op.COALESCE) && parts.size() == 2 && isZero(parts.get(1))) {
            return "coalesce(" + plain(parts.get(0), expressions) + ",0)";
        }
        return '(' + expressions.value(bare instanceof Expr.Column ? bare : value) + ')';
    }

    private static boolean isZero(Expr value) {
        return unconverted(value) instanceof Expr.Constant constant
                && String.valueOf(constant.value()).matches("0(\\.0*)?");
    }

    /** A driver sends a fraction as a float, to which the column is then converted. */
    private static Expr unconverted(Expr value) {
        Expr raw = value.raw();
        boolean isWidened =
                raw instanceof Expr.Call call && call.routine().name().equals("::float8");
        return raw instanceof Expr.Stored || isWidened ? unconverted(raw.parts().get(0)) : raw;
    }
}
