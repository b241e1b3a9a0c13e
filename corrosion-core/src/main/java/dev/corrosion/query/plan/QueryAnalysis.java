package dev.corrosion.query.plan;

import dev.corrosion.Statement;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.sql.FixedQuery;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Result of analysing a query. Shared by all evaluations of the same text. Immutable. */
public final class QueryAnalysis {

    private final String sql;
    private final List<String> columns;
    private final Routing routing;
    private final int pattern;
    private final Plan plan;
    private final RerunPlan rerun;
    private final boolean readsDates;
    private final DatabaseSchema schema;

    private QueryAnalysis(
            String sql,
            List<String> columns,
            Routing routing,
            Plan plan,
            RerunPlan rerun,
            boolean readsDates,
            DatabaseSchema schema) {
        this.sql = sql;
        this.columns = List.copyOf(columns);
        this.routing = routing;
        this.pattern = SqlTokenizer.tokenize(sql).stream()
                .filter(token -> token.kind() == SqlToken.Kind.WORD
                        || token.kind() == SqlToken.Kind.QUOTED
                        || (token.kind() == SqlToken.Kind.SYMBOL && !token.is(",")))
                .map(SqlToken::text)
                .toList()
                .hashCode();
        this.plan = plan;
        this.rerun = rerun;
        this.readsDates = readsDates;
        this.schema = schema;
    }

    public static QueryAnalysis of(Connection connection, DatabaseSchema schema, Statement query) throws SQLException {
        // EXPLAIN uses the schema that the connection has read last. Only reading a table makes SQLite look for a newer
        // one.
        PlainSql.number(connection, "SELECT count(*) FROM sqlite_schema");
        Program program = new SqlCheck(connection, query.sql()).compile();
        ReferencedNames names = ReferencedNames.of(query.sql(), schema);
        Determinism determinism = new Determinism(query.sql(), program);
        determinism.require(names.texts());
        String sql = Statements.requireQuery(query).sql();
        ReadSet readSet = ReadSet.of(program, schema, names);
        List<String> columns = new ArrayList<>();
        Map<String, Integer> origins = new HashMap<>();
        try (PreparedStatement prepared = connection.prepareStatement(sql)) {
            ResultSetMetaData metaData = prepared.getMetaData();
            for (int i = 1; i <= metaData.getColumnCount(); i++) {
                columns.add(metaData.getColumnLabel(i));
                String table = metaData.getTableName(i);
                if (table != null && !table.isEmpty()) {
                    origins.putIfAbsent(SqlNames.lower(table + "." + metaData.getColumnLabel(i)), i - 1);
                }
            }
        }
        RerunPlan rerun =
                new RerunPlan(sql, List.copyOf(columns), keyColumns(schema, readSet, origins), "it always works");
        FixedQuery fixed = FixedQuery.withText(sql);
        Map<String, ParsedSelect> parsed = new HashMap<>();
        Supplier<ParsedSelect> text = () -> parsed.computeIfAbsent(sql, ParsedSelect::parse);
        return new QueryAnalysis(
                sql,
                columns,
                Routing.of(connection, schema, fixed, text, readSet),
                Plan.of(connection, schema, fixed, text, rerun),
                rerun,
                determinism.readsDates(),
                schema);
    }

    /** Refuses a text that is not one query that SQLite accepts. */
    public static void check(Connection connection, String sql) {
        new SqlCheck(connection, sql).compile();
    }

    /** Returns the result columns that contain the keys of all tables read; empty if one is missing. */
    private static List<Integer> keyColumns(DatabaseSchema schema, ReadSet readSet, Map<String, Integer> origins) {
        List<Integer> found = new ArrayList<>();
        for (String table : readSet.tables()) {
            for (KeyColumn key : schema.table(table).map(Table::key).orElse(List.of())) {
                Integer column = origins.get(SqlNames.lower(table + "." + key.name()));
                if (column == null) {
                    return List.of();
                }
                found.add(column);
            }
        }
        return List.copyOf(found);
    }

    public SubscriptionPlan explain(Connection connection, DatabaseSchema schema) {
        SubscriptionPlan.Key key;
        try {
            key = ResultKey.of(connection, schema, this);
        } catch (SQLException | NotFollowed e) {
            key = null; // SQLite does not accept it in parts
        }
        StringBuilder reason = new StringBuilder(reason());
        describeRouting().forEach((table, how) -> reason.append("; writes to ")
                .append(table)
                .append(" are ")
                .append(how));
        return new SubscriptionPlan(
                tier(), reason.toString(), List.copyOf(readSet().tables()), columns, key);
    }

    /** Returns the query with numbered parameters and {@link LongLists shortened lists}. */
    public String sql() {
        return sql;
    }

    /** Returns the names of the result columns. */
    public List<String> columns() {
        return columns;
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
                SqlTokenizer.tokenize(sql).stream().anyMatch(token -> token.kind() == SqlToken.Kind.PARAMETER));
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
        return rerun;
    }

    /** Returns whether one of these parameters is the text {@code now}, which a function of the query may take for the current time. */
    public boolean readsClock(List<@Nullable Object> parameters) {
        return readsDates && parameters.stream().anyMatch(value -> value != null && Determinism.isNow(value));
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
