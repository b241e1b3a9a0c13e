package dev.corrosion.query.plan;

import dev.corrosion.SubscriptionPlan;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the result columns that show by what a plan identifies its rows. */
public final class ResultKey {
    private ResultKey() {}

    public static SubscriptionPlan.@Nullable Key of(
            Connection connection, DatabaseSchema catalog, CompiledQuery query, Plan plan) throws SQLException {
        KeyedPlan rows = plan.rowsFollowed();
        if (rows == null) {
            List<Integer> columns = query.rerun().keyColumns();
            return columns.isEmpty() ? null : new SubscriptionPlan.Key(columns);
        }
        // SQLite decides whether two expressions are the same: they compile to the same program.
        List<Program> outputs = new ArrayList<>();
        SelectParts parts = SelectParts.of(catalog, ParsedSelect.parse(query.sql()));
        for (SelectParts.Output output : parts.outputs()) {
            outputs.add(Program.of(connection, "SELECT " + output.expression() + " FROM " + rows.from()));
        }
        List<Integer> columns = new ArrayList<>();
        for (String expression : plan instanceof GroupPlan groups ? groups.expressions() : varyingKeys(parts)) {
            columns.add(outputs.indexOf(Program.of(connection, "SELECT " + expression + " FROM " + rows.from())));
        }
        return columns.contains(-1) ? null : new SubscriptionPlan.Key(List.copyOf(columns));
    }

    /** Returns the key columns of all tables, except for those that a condition fixes. */
    private static List<String> varyingKeys(SelectParts parts) {
        List<Expressions.ResolvedColumn> fixed = new ArrayList<>();
        for (Expr conjunct : parts.conjuncts()) {
            Expr condition = conjunct.bare();
            Node value =
                    isOneTime(parts.parsed(), condition) ? condition.children().get(0) : fixedBy(condition);
            if (value instanceof Expr expression) {
                Expressions.resolve(expression, parts.sources()).ifPresent(fixed::add);
            }
        }
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < parts.sources().size(); i++) {
            FromTable source = parts.sources().get(i);
            boolean repeated = parts.sources().stream()
                            .filter(other -> other.tableName().equals(source.tableName()))
                            .count()
                    > 1;
            for (KeyColumn key : source.table().key()) {
                Column column = source.table().column(key.name()).orElseThrow();
                if (source.optional() || repeated || !fixed.contains(new Expressions.ResolvedColumn(i, column))) {
                    keys.add(SqlNames.quote(source.alias()) + "." + SqlNames.quote(key.name()));
                }
            }
        }
        return keys;
    }

    /** Returns whether a condition compares its first operand with the forms of one time. */
    private static boolean isOneTime(ParsedSelect parsed, Expr condition) {
        return parsed.sql()
                        .text()
                        .startsWith(TimeSql.ONE_VALUE, condition.span().end())
                && !condition.children().isEmpty()
                && condition.all(Expr.Name.class).size() == 1;
    }

    /** Returns the expression that a condition equates with one constant, or null. */
    private static @Nullable Expr fixedBy(Expr condition) {
        if (condition instanceof Expr.Binary equal
                && (equal.operator() == Operator.EQUAL || equal.operator() == Operator.IS)) {
            return Expressions.isConstant(equal.right())
                    ? equal.left()
                    : Expressions.isConstant(equal.left()) ? equal.right() : null;
        }
        return condition instanceof Expr.In in
                        && !in.negated()
                        && in.members() instanceof Expr.Parentheses list
                        && Expressions.isConstant(list)
                ? in.value()
                : null;
    }
}
