package dev.corrosion.query.plan;

import java.sql.Connection;
import java.sql.SQLException;

/** Plan for keeping the result of a query up to date. */
public sealed interface Plan permits KeyedPlan, GroupPlan, RerunPlan {

    /** Returns the tier from 1, the cheapest, to 4, which always works. */
    int tier();

    /** Returns one sentence that explains the tier. */
    String reason();

    /** Returns the best plan for a query. */
    static Plan of(Connection connection, DatabaseSchema catalog, CompiledQuery query) {
        try {
            SelectParts parts = SelectParts.of(connection, catalog, query.sql());
            return parts.core().groupBy().isEmpty()
                    ? KeyedPlan.of(connection, catalog, parts, query.columns().size())
                    : GroupPlan.of(connection, catalog, parts, query.columns().size());
        } catch (NotFollowed e) {
            return new RerunPlan(String.valueOf(e.getMessage()));
        } catch (StackOverflowError e) {
            return new RerunPlan(NotFollowed.TOO_DEEP);
        } catch (SQLException e) {
            return new RerunPlan("SQLite does not accept it in parts");
        }
    }
}
