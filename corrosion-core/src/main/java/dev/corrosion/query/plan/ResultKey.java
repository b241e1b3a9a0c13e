package dev.corrosion.query.plan;

import dev.corrosion.SubscriptionPlan;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the result columns that show by what a plan identifies its rows. */
final class ResultKey {
    private ResultKey() {}

    static SubscriptionPlan.@Nullable Key of(Connection connection, DatabaseSchema catalog, QueryAnalysis analysis)
            throws SQLException {
        KeyedPlan rows = analysis.plan().rowsFollowed();
        if (rows == null) {
            List<Integer> columns = analysis.rerun().keyColumns();
            return columns.isEmpty() ? null : new SubscriptionPlan.Key(columns);
        }
        // SQLite decides whether two expressions are the same: they compile to the same program.
        List<Program> outputs = new ArrayList<>();
        for (SelectParts.Output output :
                SelectParts.of(connection, catalog, analysis.sql()).outputs()) {
            outputs.add(Program.of(connection, "SELECT " + output.expression() + " FROM " + rows.from()));
        }
        List<Integer> columns = new ArrayList<>();
        for (String expression :
                analysis.plan() instanceof GroupPlan groups ? groups.expressions() : varyingKeys(rows)) {
            columns.add(outputs.indexOf(Program.of(connection, "SELECT " + expression + " FROM " + rows.from())));
        }
        return columns.contains(-1) ? null : new SubscriptionPlan.Key(List.copyOf(columns));
    }

    /** Returns the key columns of all tables, except for those that a condition fixes. */
    private static List<String> varyingKeys(KeyedPlan plan) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < plan.sources().size(); i++) {
            FromTable source = plan.sources().get(i);
            for (KeyColumn key : source.table().key()) {
                if (plan.equalities().getOrDefault(i, List.of()).stream()
                        .noneMatch(fixed -> fixed.constants().size() == 1
                                && fixed.collation().equals(key.collation())
                                && SqlNames.same(fixed.column().name(), key.name()))) {
                    keys.add(SqlNames.quote(source.alias()) + "." + SqlNames.quote(key.name()));
                }
            }
        }
        return keys;
    }
}
