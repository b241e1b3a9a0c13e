package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.type.PgException;
import java.util.List;

/** Checks that the results of a query with groups have one value for each group. SQLite would take that of any row. */
final class Grouping {
    private Grouping() {}

    static boolean isAggregate(Expr value) {
        return value instanceof Expr.Aggregate aggregate && aggregate.window() == null;
    }

    static boolean isWindow(Expr value) {
        return value instanceof Expr.Aggregate aggregate && aggregate.window() != null;
    }

    /** Returns a value of a clause that sees one row at a time. */
    static Expr ofOneRow(Expr value, String clause) {
        if (value.contains(Expr.Aggregate.class::isInstance)) {
            throw new PgException(
                    value.contains(Grouping::isWindow) ? "42P20" : "42803",
                    "aggregates and window functions are not allowed in " + clause);
        }
        return value;
    }

    static void check(Expr value, List<Expr> keys, NameScope scope) {
        if (isAggregate(value) || keys.stream().anyMatch(key -> key.plain().equals(value))) {
            return;
        }
        NameScope.Source source = scope.owner(value);
        // all columns of a table depend on its primary key
        if (source != null && (source.key().isEmpty() || !keys.containsAll(source.key()))) {
            String name = source.fields().stream()
                    .filter(field -> field.value().contains(value::equals))
                    .map(Query.Field::name)
                    .findFirst()
                    .orElse("*");
            throw new PgException(
                    "42803",
                    "column \"" + source.alias() + '.' + name + "\" must be in GROUP BY or in an aggregate function");
        }
        value.parts().forEach(part -> check(part, keys, scope));
    }
}
