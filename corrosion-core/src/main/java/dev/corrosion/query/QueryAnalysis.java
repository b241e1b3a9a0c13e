package dev.corrosion.query;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.query.plan.CompiledQuery;
import dev.corrosion.query.plan.DatabaseSchema;
import dev.corrosion.query.plan.LongLists;
import dev.corrosion.query.plan.NotFollowed;
import dev.corrosion.query.plan.Plan;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.query.plan.ResultKey;
import dev.corrosion.query.routing.Routing;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.SqlToken;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Result of analysing a query. Shared by all evaluations of the same text.
 *
 * @param pattern a hash that queries share if they differ only in their constants
 */
public record QueryAnalysis(CompiledQuery compiled, Routing routing, Plan plan, DatabaseSchema schema, int pattern) {

    static QueryAnalysis of(Connection connection, DatabaseSchema schema, Statement query) throws SQLException {
        CompiledQuery compiled = CompiledQuery.of(connection, schema, query);
        Routing routing = Routing.of(connection, schema, compiled.sql(), compiled.readSet());
        int pattern = CachedSql.of(compiled.sql()).tokens().stream()
                .filter(token -> token.isName() || (token.kind() == SqlToken.Kind.SYMBOL && !token.is(",")))
                .map(SqlToken::text)
                .toList()
                .hashCode();
        return new QueryAnalysis(compiled, routing, Plan.of(connection, schema, compiled), schema, pattern);
    }

    SubscriptionPlan explain(Connection connection) {
        SubscriptionPlan.Key key;
        try {
            key = ResultKey.of(connection, schema, compiled, plan);
        } catch (SQLException | NotFollowed | StackOverflowError e) {
            key = null; // SQLite does not accept it in parts
        }
        StringBuilder reason = new StringBuilder(plan.reason());
        describeRouting().forEach((table, how) -> reason.append("; writes to ")
                .append(table)
                .append(" are ")
                .append(how));
        return new SubscriptionPlan(
                plan.tier(), reason.toString(), List.copyOf(readSet().tables()), columns(), key);
    }

    /** Returns the query with numbered parameters and {@link LongLists shortened lists}. */
    public String sql() {
        return compiled.sql();
    }

    /** Returns the names of the result columns. */
    public List<String> columns() {
        return compiled.columns();
    }

    /** Returns the row of the result with which these values begin. */
    Row row(@Nullable Object[] values) {
        return compiled.decimals()
                .row(columns(), Arrays.copyOf(values, columns().size()));
    }

    /** Returns a row of the result that was stored, and so has lost its decimals. */
    public Row restored(Row stored) {
        return compiled.decimals().isEmpty() ? stored : row(stored.values().toArray());
    }

    public ReadSet readSet() {
        return routing.readSet();
    }

    /** See {@link Routing#describe}. */
    public Map<String, String> describeRouting() {
        return routing.describe(
                CachedSql.of(sql()).tokens().stream().anyMatch(token -> token.kind() == SqlToken.Kind.PARAMETER));
    }

    public long schemaVersion() {
        return schema.version();
    }

    /** Returns whether the schemas of two analyses are the same for all queries. */
    public boolean hasSchemaOf(QueryAnalysis other) {
        return schema.differsOnlyInTriggers(other.schema);
    }

    @Override
    public String toString() {
        return "tier " + plan.tier() + ": " + plan.reason();
    }
}
