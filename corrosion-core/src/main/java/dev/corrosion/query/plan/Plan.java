package dev.corrosion.query.plan;

import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Plan for keeping the result of a query up to date. */
public sealed interface Plan permits KeyedPlan, GroupPlan, RerunPlan {

    /** Returns the tier from 1, the cheapest, to 4, which always works. */
    int tier();

    /** Returns one sentence that explains the tier. */
    String reason();

    /** Returns the plan for individual rows, if there is one. */
    default @Nullable KeyedPlan rowsFollowed() {
        return null;
    }

    /** Returns all statements that the plan may execute, so that SQLite can check them in advance. */
    List<String> statements();

    /** Returns the best plan for a query that SQLite accepts. */
    static Plan of(Connection connection, DatabaseSchema catalog, Supplier<ParsedSelect> text, RerunPlan rerun)
            throws SQLException {
        try {
            SelectParts parts = SelectParts.of(catalog, text.get());
            Plan plan = parts.core().groupBy().isEmpty()
                    ? KeyedPlan.of(connection, catalog, parts, rerun.columns().size())
                    : GroupPlan.of(connection, catalog, parts, rerun.columns().size());
            for (String statement : plan.statements()) {
                PlainSql.prepare(connection, statement).close();
            }
            return plan;
        } catch (NotFollowed e) {
            return rerun.because(String.valueOf(e.getMessage()));
        } catch (StackOverflowError e) {
            return rerun.because(NotFollowed.TOO_DEEP);
        } catch (SQLException e) {
            return rerun.because("SQLite does not accept it in parts");
        }
    }
}
