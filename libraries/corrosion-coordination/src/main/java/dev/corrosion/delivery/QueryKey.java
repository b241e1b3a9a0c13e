package dev.corrosion.delivery;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.internal.ModuleSql;
import java.util.List;

/** Finds the columns of a result that identify a row on all nodes. */
public final class QueryKey {

    private QueryKey() {}

    /**
     * Returns the declared columns, or else the primary key of the only table that the query reads.
     *
     * @param declared names of columns of the result; may be empty
     * @throws CorrosionException if the result lacks a column, or the query reads several tables and nothing is declared
     */
    public static List<String> of(Corrosion corrosion, SubscriptionPlan plan, List<String> declared) {
        if (!declared.isEmpty()) {
            declared.forEach(column -> require(plan, column, "its key has the column " + column));
            return List.copyOf(declared);
        }
        if (plan.tables().size() != 1) {
            throw new CorrosionException("its query reads the tables " + plan.tables()
                    + ", so it must say which columns of the result identify a row: set key");
        }
        String table = plan.tables().get(0);
        List<String> key = ModuleSql.query(
                        corrosion,
                        Statement.of("SELECT name FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk", table))
                .stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
        if (key.isEmpty()) {
            throw new CorrosionException("the primary key of " + table + " is unknown: set key to the columns of the"
                    + " result that identify a row");
        }
        key.forEach(column -> require(plan, column, "rows are identified by the primary key " + key + " of " + table));
        return key;
    }

    private static void require(SubscriptionPlan plan, String column, String reason) {
        if (plan.columns().stream().noneMatch(column::equalsIgnoreCase)) {
            throw new CorrosionException(reason + ", but the result has only " + plan.columns()
                    + ": select it under this name, or set key to other columns that identify a row");
        }
    }
}
