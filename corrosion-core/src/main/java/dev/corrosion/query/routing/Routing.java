package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.DatabaseSchema;
import dev.corrosion.query.plan.NotFollowed;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.query.plan.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Which changed rows can affect a query, whatever its tier.
 *
 * @param slots the parameters and literals of the conditions
 * @param obstacle why tables have no condition; completes "because ..."
 */
public record Routing(ReadSet readSet, Shape shape, List<Equality> slots, String obstacle) {

    /**
     * The part that queries share if they have the same tables, and the same conditions but for their constants.
     *
     * @param routes by lower-case table name. Each change of another table of the read set affects the query
     */
    public record Shape(Set<String> tables, boolean everything, Map<String, Route> routes, int slots) {}

    public record Route(Table table, RowCondition condition) {}

    /** Finds the conditions of a query. */
    public static Routing of(Connection connection, DatabaseSchema catalog, String sql, ReadSet read)
            throws SQLException {
        String obstacle;
        try {
            return of(connection, TableUses.of(connection, catalog, sql), read);
        } catch (NotFollowed e) {
            obstacle = String.valueOf(e.getMessage());
        } catch (StackOverflowError e) {
            obstacle = NotFollowed.TOO_DEEP;
        }
        return new Routing(read, new Shape(read.tables(), read.everything(), Map.of(), 0), List.of(), obstacle);
    }

    private static Routing of(Connection connection, List<TableUse> uses, ReadSet read) throws SQLException {
        RowConditions conditions = new RowConditions(connection, read);
        Map<String, Route> routes = new TreeMap<>();
        for (String table : read.tables()) {
            List<TableUse> own =
                    uses.stream().filter(use -> use.tableName().equals(table)).toList();
            RowCondition condition = own.isEmpty() ? null : conditions.of(own);
            if (condition != null) {
                routes.put(table, new Route(own.get(0).table(), condition));
            }
        }
        // The analysis has seen all virtual tables, and these read only their arguments.
        ReadSet known = new ReadSet(read.columns(), false);
        Shape shape =
                new Shape(known.tables(), false, routes, conditions.slots().size());
        return new Routing(known, shape, conditions.slots(), "no equality restricts all its uses of the table");
    }

    /** Says for each table whether its writes are routed; completes "writes are ...". */
    public Map<String, String> describe(boolean hasParameters) {
        Map<String, String> all = new TreeMap<>();
        for (String table : readSet.tables()) {
            Route route = shape.routes().get(table);
            if (route == null) {
                all.put(table, "not routed, and reach every such query, because " + obstacle);
            } else {
                all.put(
                        table,
                        "routed: the queries are found by " + describe(route.condition())
                                + (hasParameters && !needsParameter(route.condition())
                                        ? ", but a row that matches the literals reaches every such query"
                                        : ""));
            }
        }
        return all;
    }

    private static String describe(RowCondition condition) {
        if (condition instanceof RowCondition.Equal equal) {
            return "an index on " + equal.column().name();
        }
        if (condition instanceof RowCondition.Truth truth) {
            return "a test of " + truth.column().name();
        }
        if (condition instanceof RowCondition.SlotIs slot) {
            return slot.value() == null ? "a parameter that is NULL" : "a test of a constant";
        }
        if (condition instanceof RowCondition.Joined joined) {
            return (joined.indexed() ? "a lookup in " : "a scan, for lack of an index, of ")
                    + joined.lookup().table().name()
                    + joined.lookup().by().stream().map(Column::name).collect(Collectors.joining(", ", "(", ")"))
                    + " and then " + describe(joined.partner());
        }
        if (condition instanceof RowCondition.And and) {
            return and.parts().stream()
                    .map(part -> part instanceof RowCondition.Or ? "(" + describe(part) + ")" : describe(part))
                    .distinct()
                    .collect(Collectors.joining(" and "));
        }
        return ((RowCondition.Or) condition)
                .parts().stream().map(Routing::describe).distinct().collect(Collectors.joining(", or by "));
    }

    private boolean needsParameter(RowCondition condition) {
        if (condition instanceof RowCondition.Equal equal) {
            return isParameter(slots.get(equal.slot()));
        }
        if (condition instanceof RowCondition.Joined joined) {
            return needsParameter(joined.partner());
        }
        if (condition instanceof RowCondition.And and) {
            return and.parts().stream().anyMatch(this::needsParameter);
        }
        return condition instanceof RowCondition.Or or
                ? or.parts().stream().allMatch(this::needsParameter)
                : condition instanceof RowCondition.SlotIs;
    }

    private static boolean isParameter(Equality slot) {
        return slot.constants().stream().allMatch(constant -> constant.parameter() > 0);
    }
}
