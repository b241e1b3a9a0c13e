package dev.corrosion.query;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.query.plan.CompiledQuery;
import dev.corrosion.query.plan.DatabaseSchema;
import dev.corrosion.query.plan.LongLists;
import dev.corrosion.query.plan.NotFollowed;
import dev.corrosion.query.plan.ParsedSelect;
import dev.corrosion.query.plan.Plan;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.query.plan.RerunPlan;
import dev.corrosion.query.plan.ResultKey;
import dev.corrosion.query.routing.Routing;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Result of analysing a query. Shared by all evaluations of the same text. Immutable. */
public final class QueryAnalysis {

    private final CompiledQuery compiled;
    private final Routing routing;
    private final int pattern;
    private final Plan plan;
    private final DatabaseSchema schema;

    private QueryAnalysis(CompiledQuery compiled, Routing routing, Plan plan, DatabaseSchema schema) {
        this.compiled = compiled;
        this.routing = routing;
        this.pattern = SqlTokenizer.tokenize(compiled.sql()).stream()
                .filter(token -> token.isName() || (token.kind() == SqlToken.Kind.SYMBOL && !token.is(",")))
                .map(SqlToken::text)
                .toList()
                .hashCode();
        this.plan = plan;
        this.schema = schema;
    }

    static QueryAnalysis of(Connection connection, DatabaseSchema schema, Statement query) throws SQLException {
        CompiledQuery compiled = CompiledQuery.of(connection, schema, query);
        String sql = compiled.sql();
        Map<String, ParsedSelect> parsed = new HashMap<>();
        Supplier<ParsedSelect> text = () -> parsed.computeIfAbsent(sql, ParsedSelect::parse);
        return new QueryAnalysis(
                compiled,
                Routing.of(connection, schema, text, compiled.readSet()),
                Plan.of(connection, schema, text, compiled.rerun()),
                schema);
    }

    public SubscriptionPlan explain(Connection connection, DatabaseSchema schema) {
        SubscriptionPlan.Key key;
        try {
            key = ResultKey.of(connection, schema, compiled, plan);
        } catch (SQLException | NotFollowed | StackOverflowError e) {
            key = null; // SQLite does not accept it in parts
        }
        StringBuilder reason = new StringBuilder(reason());
        describeRouting().forEach((table, how) -> reason.append("; writes to ")
                .append(table)
                .append(" are ")
                .append(how));
        return new SubscriptionPlan(
                tier(), reason.toString(), List.copyOf(readSet().tables()), columns(), key);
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

    public Routing routing() {
        return routing;
    }

    /** See {@link Routing#describe}. */
    public Map<String, String> describeRouting() {
        return routing.describe(
                SqlTokenizer.tokenize(sql()).stream().anyMatch(token -> token.kind() == SqlToken.Kind.PARAMETER));
    }

    /** Returns a hash that queries share if they differ only in their constants. */
    public int pattern() {
        return pattern;
    }

    /** Returns the tier from 1, the cheapest, to 4, repeated execution. */
    public int tier() {
        return plan.tier();
    }

    /** Returns one sentence that explains the tier. */
    public String reason() {
        return plan.reason();
    }

    public Plan plan() {
        return plan;
    }

    public RerunPlan rerun() {
        return compiled.rerun();
    }

    boolean readsClock(List<@Nullable Object> parameters) {
        return compiled.readsClock(parameters);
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
        return "tier " + tier() + ": " + reason();
    }
}
