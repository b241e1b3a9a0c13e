package dev.corrosion.query;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.query.plan.CompiledQuery;
import dev.corrosion.query.plan.DatabaseSchema;
import dev.corrosion.query.plan.LongLists;
import dev.corrosion.query.routing.QueryRouter;
import dev.corrosion.query.rows.StatementCache;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.ResultBytes;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Analyses queries and creates their evaluations, which share analyses by text and prepared statements by connection.
 *
 * <p>Thread-safe, provided that each connection is used by one thread at a time.
 */
public final class QueryEngine {

    /** Cached analyses in addition to those in use. */
    static final int MAX_ANALYSES = 1024;

    /** Approximate heap that the syntax tree and the program of a query take for each token. */
    private static final long TOKEN_BYTES = 800;

    private final int maxRows;
    private final long maxBytes;
    private final LongSupplier clock;
    private final StatementCache statements = new StatementCache();
    private final Map<String, QueryAnalysis> analyses = BoundedMap.lru(MAX_ANALYSES);
    private @Nullable DatabaseSchema catalog;

    /**
     * @param maxRows maximum number of rows of a result, which is kept in memory
     * @param clock monotonic nanoseconds
     */
    public QueryEngine(int maxRows, LongSupplier clock) {
        this(maxRows, ResultBytes.MAX, clock);
    }

    QueryEngine(int maxRows, long maxBytes, LongSupplier clock) {
        this.clock = clock;
        this.maxBytes = maxBytes;
        this.maxRows = maxRows;
    }

    /**
     * Analyses a query.
     *
     * @throws CorrosionException if it is not exactly one query that SQLite accepts and whose result depends on rows
     *     only; the message contains the position in the text
     */
    public QueryAnalysis analyze(Connection connection, Statement query) throws SQLException {
        DatabaseSchema schema = catalog(connection);
        synchronized (this) {
            QueryAnalysis known = analyses.get(query.sql());
            if (known != null && known.schemaVersion() == schema.version()) {
                return known;
            }
        }
        boolean isLong = query.sql().length() > PreparedStatements.MAX_KEPT_LENGTH;
        QueryAnalysis made;
        try (HeapMeter meter = new HeapMeter()) {
            meter.reserve(
                    isLong ? TOKEN_BYTES * CachedSql.of(query.sql()).tokens().size() : 0);
            made = QueryAnalysis.of(connection, schema, query);
        }
        if (isLong || LongLists.isShortened(query.sql())) {
            return made;
        }
        synchronized (this) {
            analyses.put(query.sql(), made);
        }
        return made;
    }

    /** Returns the known analysis of a query, or a new one if the schema has changed; fails as {@link #analyze}. */
    public QueryAnalysis current(Connection connection, Statement query, QueryAnalysis known) throws SQLException {
        if (schemaVersion(connection) == known.schemaVersion()) {
            return known;
        }
        QueryAnalysis again = analyze(connection, query);
        if (!again.columns().equals(known.columns())) {
            throw new CorrosionException(
                    "the schema has changed, and with it the columns of the query: subscribe again");
        }
        return again;
    }

    /**
     * Creates an evaluation of a query with its parameters. It has not been started.
     *
     * @throws CorrosionException as {@link #analyze}, or if the parameters do not match
     */
    public Evaluation evaluation(Connection connection, Statement query) throws SQLException {
        Analyzed analyzed = bindAndAnalyze(connection, query);
        QueryAnalysis analysis = analyzed.analysis();
        List<@Nullable Object> values = analyzed.query().parameters();
        if (analysis.compiled().readsClock(values)) {
            throw new CorrosionException(
                    "a parameter is 'now' and the query calls a function of time, so its result may"
                            + " change without any row having changed; give the time itself");
        }
        return new Evaluation(
                this,
                analyzed.query(),
                analysis,
                new QueryRun(statements, analyzed.lists(), values, maxRows, maxBytes, new HeapMeter(), clock));
    }

    /** Describes the plan of a query; fails as {@link #analyze}. */
    public SubscriptionPlan explain(Connection connection, Statement query) throws SQLException {
        return bindAndAnalyze(connection, query).analysis().explain(connection);
    }

    /** @param query the query with SQLite's values and shortened lists */
    private record Analyzed(Statement query, LongLists lists, QueryAnalysis analysis) {}

    private Analyzed bindAndAnalyze(Connection connection, Statement query) throws SQLException {
        try {
            Statement bound = Statements.requireQuery(query);
            LongLists lists = LongLists.of(bound.sql());
            Statement shortened = new Statement(lists.shortSql(), bound.parameters(), Map.of());
            return new Analyzed(shortened, lists, analyze(connection, shortened));
        } catch (HeapFullException e) {
            throw e;
        } catch (CorrosionException e) {
            CompiledQuery.check(connection, query.sql()); // fails with the position in the user's own text
            throw e;
        }
    }

    public <Q> QueryRouter<Q> newRouter() {
        return new QueryRouter<>(statements);
    }

    /** Returns the schema as seen by the connection. */
    private DatabaseSchema catalog(Connection connection) throws SQLException {
        long version = schemaVersion(connection);
        synchronized (this) {
            if (catalog != null && catalog.version() == version) {
                return catalog;
            }
        }
        DatabaseSchema read = DatabaseSchema.read(connection);
        synchronized (this) {
            catalog = read;
        }
        return read;
    }

    public long schemaVersion(Connection connection) throws SQLException {
        return Objects.requireNonNull(statements.of(connection).number("PRAGMA schema_version"));
    }
}
