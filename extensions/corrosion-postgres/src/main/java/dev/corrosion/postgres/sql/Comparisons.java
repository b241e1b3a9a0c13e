package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.NUMERIC;
import static dev.corrosion.postgres.type.PgType.TEXT;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.type.PgType;
import java.util.List;

/** Analyses comparisons of values and rows with each other, with lists, arrays and subqueries. */
final class Comparisons {
    /** Up to this length, each time in a list is looked up in an index. */
    private static final int MAX_TIMES = 100;

    private final Analysis analysis;
    private final Casts casts;

    Comparisons(Analysis analysis) {
        this.analysis = analysis;
        this.casts = analysis.casts;
    }

    static List<Expr> items(Expr value) {
        return value.is(Op.ROW) ? value.parts() : List.of(value);
    }

    private List<List<Expr>> pairs(List<Expr> left, List<Expr> right) {
        Errors.require(left.size() == right.size(), "42601", "the compared rows have different numbers of columns");
        return Lists.zip(left, right, (first, second) -> casts.compared(List.of(first, second)));
    }

    private static Expr side(List<List<Expr>> pairs, int index) {
        return pairs.size() == 1
                ? pairs.get(0).get(index)
                : Op.ROW.of(PgType.RECORD, Lists.map(pairs, pair -> pair.get(index)));
    }

    Expr compare(String operator, Expr left, Expr right) {
        List<List<Expr>> pairs = pairs(items(left), items(right));
        if (pairs.size() > 1 && operator.equals("=")) {
            return Op.AND.of(BOOL, Lists.map(pairs, pair -> new Expr.Comparison("=", pair.get(0), pair.get(1))));
        }
        return new Expr.Comparison(operator, side(pairs, 0), side(pairs, 1));
    }

    /** Analyses IN. The first operand is the value that is looked for. */
    Expr in(List<Expr> operands) {
        boolean rows = operands.get(0).is(Op.ROW);
        List<Expr> values = rows ? operands : casts.compared(operands);
        Expr value = values.get(0);
        if (rows
                || (value instanceof Expr.Stored && Types.TIMES.contains(value.type()) && values.size() <= MAX_TIMES)) {
            return Op.OR.of(BOOL, Lists.map(Lists.rest(values), item -> compare("=", value, item)));
        }
        return Op.IN.of(BOOL, values);
    }

    /** Analyses {@code left operator ANY (right)} or {@code ALL}. */
    Expr quantified(String operator, Expr left, Expr right, boolean all) {
        if (operator.equals("<>") && all) {
            return Op.NOT.of(BOOL, quantified("=", left, right, false));
        }
        boolean member = operator.equals("=") && !all;
        if (right instanceof Expr.Subquery rows && rows.use() == Syntax.Use.ROWS) {
            if (!member) {
                Expr array = Aggregates.array(analysis, rows.query(), rows.parts());
                return rows.query().values().get(0).type() == UNKNOWN
                        ? withEach(operator, casts.to(left, UNKNOWN), array.as(UNKNOWN), all)
                        : quantified(operator, left, array, all);
            }
            List<List<Expr>> pairs = pairs(items(left), rows.query().values());
            Query query = analysis.queries.converted(
                    rows.query(), Lists.map(pairs, pair -> pair.get(1).type()), casts::to);
            return Op.IN_QUERY.of(BOOL, side(pairs, 0), new Expr.Subquery(rows.use(), query, UNKNOWN, rows.parts()));
        }
        Expr array = right;
        if (!Types.isArray(right.type())) {
            Errors.require(right.type() == UNKNOWN, "42809", "ANY and ALL need an array or a subquery");
            PgType type = casts.typed(left).type();
            array = casts.to(right, Types.array(Types.base(type) == TEXT ? TEXT : type));
        }
        PgType element = Types.element(array.type());
        Errors.refuse(
                !member && element == TEXT && left.type() == UNKNOWN && !(left instanceof Expr.Untyped),
                operator + " between a value without a type and this array",
                "cast both");
        Expr value =
                casts.compared(List.of(left, new Expr.Constant(null, element))).get(0);
        if (value.type() == UNKNOWN && (!member || element == NUMERIC)) {
            value = casts.to(value, NUMERIC);
        }
        if (member && (Types.isInteger(value.type()) || Types.base(value.type()) == UNKNOWN)) {
            return Op.IN_ARRAY.of(BOOL, value, array);
        }
        array = casts.to(array, Types.array(value.type()));
        if (member && (!Types.isCollated(value.type()) || (value.type() == NUMERIC && value instanceof Expr.Stored))) {
            return Op.IN_ARRAY.of(BOOL, value, array);
        }
        return withEach(operator, value, array, all);
    }

    private Expr withEach(String operator, Expr value, Expr array, boolean all) {
        Errors.refuse(!operator.matches("[<>]=?|=|<>"), operator + " with this array", "write ARRAY['a%', 'b%']");
        return analysis.calls.call(all ? "$all" : "$any", value, array, Expr.of(operator));
    }
}
