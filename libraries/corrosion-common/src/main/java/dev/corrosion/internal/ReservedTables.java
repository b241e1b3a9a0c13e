package dev.corrosion.internal;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.List;
import java.util.function.Function;

/**
 * The tables of shared listeners. They are the memory of the cluster, so they stay when an application does not declare them for a
 * while. Each node knows them, also one without listeners, since it keeps them for others.
 */
public final class ReservedTables {

    public static final List<String> NAMES = List.of(
            "corrosion_deliveries",
            "corrosion_failed_deliveries",
            "corrosion_listeners",
            "corrosion_listener_queries",
            "corrosion_scheduled_runs");

    private static final String FAILED = "corrosion_failed_deliveries";

    private static final Statement GIVEN_UP = Statement.of(
            "SELECT listener, count(*) AS n FROM " + FAILED + " WHERE retry = 0 GROUP BY listener LIMIT 10");

    private ReservedTables() {}

    public static boolean contains(String table) {
        return NAMES.contains(table);
    }

    /** Returns the warnings of a node that has these tables and runs these queries. */
    public static List<String> warnings(List<String> tables, Function<Statement, List<Row>> query) {
        List<Row> failed = tables.contains(FAILED) ? query.apply(GIVEN_UP) : List.of();
        return failed.stream()
                .map(row -> "changes that listener " + row.get("listener") + " has given up after failures: "
                        + row.getLong("n") + ". See the console, 'corrosion listeners' or the table "
                        + FAILED + ", where retry = 1 delivers them again")
                .toList();
    }
}
