package dev.corrosion.query.plan;

import dev.corrosion.SubscriptionPlan;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the result columns that show by what a plan identifies its rows. */
public final class ResultKey {
    private ResultKey() {}

    public static SubscriptionPlan.@Nullable Key of(
            Connection connection, DatabaseSchema catalog, CompiledQuery query, Plan plan) throws SQLException {
        if (plan instanceof RerunPlan) {
            return query.keyColumns().isEmpty() ? null : new SubscriptionPlan.Key(query.keyColumns());
        }
        // SQLite decides whether two expressions are the same: they compile to the same program.
        List<Program> outputs = new ArrayList<>();
        SelectParts parts = SelectParts.of(connection, catalog, query.sql());
        for (SelectParts.Output output : parts.outputs()) {
            outputs.add(Program.of(
                    connection,
                    "SELECT " + output.expression() + " FROM " + parts.from().text()));
        }
        List<Integer> columns = new ArrayList<>();
        for (String expression : plan instanceof GroupPlan groups ? groups.expressions() : varyingKeys(parts)) {
            columns.add(outputs.indexOf(Program.of(
                    connection, "SELECT " + expression + " FROM " + parts.from().text())));
        }
        return columns.contains(-1) ? null : new SubscriptionPlan.Key(List.copyOf(columns));
    }

    /** Returns the key columns of all tables, except for those that a condition fixes. */
    private static List<String> varyingKeys(SelectParts parts) {
        Set<String> fixed = new HashSet<>();
        for (Expr conjunct : parts.conjuncts()) {
            Expr condition = conjunct.bare();
            Node value =
                    isOneTime(parts.parsed(), condition) ? condition.children().get(0) : fixedBy(condition);
            parts.from().resolve(value).ifPresent(column -> fixed.add(column.sql()));
        }
        List<FromTable> sources = parts.from().sources();
        List<String> tables = sources.stream().map(FromTable::tableName).toList();
        List<String> keys = new ArrayList<>();
        for (FromTable source : sources) {
            boolean mayBeFixed = !source.optional() && Collections.frequency(tables, source.tableName()) == 1;
            source.keys().stream()
                    .filter(key -> !(mayBeFixed && fixed.contains(key)))
                    .forEach(keys::add);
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
