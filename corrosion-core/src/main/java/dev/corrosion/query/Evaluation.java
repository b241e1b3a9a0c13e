package dev.corrosion.query;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.query.plan.GroupPlan;
import dev.corrosion.query.plan.KeyedPlan;
import dev.corrosion.query.plan.Plan;
import dev.corrosion.query.plan.RerunPlan;
import dev.corrosion.query.routing.RoutedQuery;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.store.sqlite.ResultBytes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maintained result of one query with its parameters. Each call receives a snapshot in a read transaction and returns
 * the difference to the state of the previous call. A failed call changes nothing and may be repeated, with later
 * changes added. A result that has outgrown its size fails from then on.
 *
 * <p>For one thread at a time.
 */
public final class Evaluation implements RoutedQuery {

    private final QueryEngine engine;
    private final Statement query;
    private final QueryRun run;
    private final RowIds ids = new RowIds();
    private QueryAnalysis analysis;
    private Plan plan;
    private volatile long bytes;
    private volatile int maxKeys;
    private volatile long completeNanos;
    private @Nullable KeptResult result;

    Evaluation(QueryEngine engine, Statement query, QueryAnalysis analysis, QueryRun run) {
        this.engine = engine;
        this.query = query;
        this.analysis = analysis;
        this.plan = analysis.plan();
        this.run = run;
        this.maxKeys = plan instanceof RerunPlan ? 0 : ChangedRows.MAX_TRACED;
    }

    public QueryAnalysis analysis() {
        return analysis;
    }

    /** Returns the analysis of the query under the schema of a snapshot, and changes nothing. Any thread. */
    public QueryAnalysis analysis(Connection snapshot, QueryAnalysis known) throws SQLException {
        return engine.current(snapshot, query, known);
    }

    /** Returns whether {@link #copy} may succeed. */
    public boolean copies() {
        return plan instanceof KeyedPlan keyed && !keyed.copied().isEmpty();
    }

    /** Returns whether each update runs the whole query. */
    public boolean reruns() {
        return plan instanceof RerunPlan;
    }

    @Override
    public int maxKeys() {
        return maxKeys;
    }

    @Override
    public long maxTraced() {
        return reruns() ? 0 : Math.max(maxKeys, completeNanos / 1000);
    }

    @Override
    public long completeNanos() {
        return completeNanos;
    }

    /** Returns the current tier: that of the analysis, or the one for repeated execution if the data required it. */
    public int tier() {
        return plan.tier();
    }

    /**
     * Executes the query for the first time.
     *
     * @return rows in the order of the query, if it has one
     * @throws CorrosionException if the result has too many rows
     */
    public List<ResultRow> start(Connection snapshot) throws SQLException {
        analyzeFirst(snapshot);
        try {
            counted(follow(snapshot, null));
        } finally {
            run.meter().close();
        }
        return rows();
    }

    /**
     * Executes the query for the first time, continuing from the result that another evaluation of the same query
     * delivered.
     *
     * @param told rows as last delivered
     * @param lastId highest id that a row has had
     * @return changes since then, without causes: deletes, then updates, then inserts. Rows are matched by their
     *     values, or by the keys of their tables if the result contains them
     * @throws CorrosionException if the result has too many rows
     */
    public List<ResultChange> resume(Connection snapshot, List<ResultRow> told, long lastId) throws SQLException {
        try {
            analyzeFirst(snapshot);
            ids.restore(lastId);
            bytes = told.stream()
                    .mapToLong(row -> QueryRun.ROW_OVERHEAD + ResultBytes.of(row.row()))
                    .sum();
            RerunResult now = new RerunResult(analysis, run, ids);
            now.restore(told);
            List<ResultChange> changes = new ArrayList<>(now.reset(snapshot, null));
            result = now;
            if (!(plan instanceof RerunPlan)) {
                changes.addAll(follow(snapshot, null)); // the same rows, maintained by another plan
            }
            return counted(changes);
        } finally {
            run.meter().close();
        }
    }

    private void analyzeFirst(Connection snapshot) throws SQLException {
        if (result != null) {
            throw new IllegalStateException("already started");
        }
        if (engine.schemaVersion(snapshot) != analysis.schemaVersion()) {
            analysis = engine.current(snapshot, query, analysis);
            plan = analysis.plan();
        }
    }

    /**
     * Updates the result.
     *
     * @param changed all rows that have changed since the last call
     * @return deletes, then updates, then inserts
     * @throws CorrosionException if the result has too many rows, or other columns after a change of the schema
     */
    public List<ResultChange> update(Connection snapshot, ChangedRows changed) throws SQLException {
        run.requireFits(bytes);
        try {
            return counted(changes(snapshot, changed));
        } finally {
            run.meter().close();
        }
    }

    /**
     * Updates the result without reading, if its plan copies columns.
     *
     * @param written all rows that were written since the last call, in order
     * @return as {@link #update}; null if that must be called instead
     */
    public @Nullable List<ResultChange> copy(List<WrittenRow> written) {
        run.requireFits(bytes);
        try {
            List<ResultChange> changes = result instanceof KeyedResult keyed ? keyed.copy(written) : null;
            return changes == null ? null : counted(changes);
        } finally {
            run.meter().close();
        }
    }

    /** Adds changes to the size of the result, which can outgrow its limit in small steps. */
    private List<ResultChange> counted(List<ResultChange> changes) {
        long sum = bytes;
        for (ResultChange change : changes) {
            long size = QueryRun.ROW_OVERHEAD + ResultBytes.of(change.row());
            sum += change.type() == SubscriptionEvent.Type.DELETE ? -size : size;
            if (change.old() != null) {
                sum -= QueryRun.ROW_OVERHEAD + ResultBytes.of(change.old());
            }
        }
        bytes = sum;
        maxKeys = started().maxKeys();
        completeNanos = started().completeNanos();
        run.requireFits(bytes);
        return changes;
    }

    private List<ResultChange> changes(Connection snapshot, ChangedRows changed) throws SQLException {
        KeptResult kept = started();
        if (engine.schemaVersion(snapshot) != analysis.schemaVersion()) {
            QueryAnalysis again = engine.current(snapshot, query, analysis);
            if (!again.hasSchemaOf(analysis)) {
                return changePlan(snapshot, again, changed);
            }
            analysis = again; // the first hidden row of a table adds a trigger
        }
        if (!changed.touches(analysis.readSet())) {
            return List.of();
        }
        try {
            return kept.update(snapshot, changed.size() > run.maxSingleQueries() ? changed.whole() : changed);
        } catch (CannotFollow e) {
            return rerun(snapshot, changed.last(analysis.readSet()), e);
        }
    }

    /** Returns the rows in the order of the query, if it has one. */
    public List<ResultRow> rows() {
        return started().rows();
    }

    /** Returns the approximate size of the result. Any thread. */
    public long bytes() {
        return bytes;
    }

    /** Returns the number of rows. */
    public int size() {
        return result == null ? 0 : result.size();
    }

    Plan plan() {
        return plan;
    }

    /** Returns the query with numbered parameters. */
    public String sql() {
        return run.lists().restore(analysis.sql());
    }

    @Override
    public List<@Nullable Object> parameters() {
        return run.parameters();
    }

    private KeptResult started() {
        KeptResult kept = result;
        if (kept == null) {
            throw new IllegalStateException("not started");
        }
        return kept;
    }

    private List<ResultChange> changePlan(Connection snapshot, QueryAnalysis again, ChangedRows changed)
            throws SQLException {
        QueryAnalysis before = analysis;
        Plan planBefore = plan;
        analysis = again;
        plan = again.plan();
        try {
            return follow(snapshot, changed.last(again.readSet()));
        } catch (SQLException | RuntimeException e) {
            analysis = before;
            plan = planBefore;
            throw e;
        }
    }

    /** Continues with another plan, whatever was maintained before. */
    private List<ResultChange> follow(Connection snapshot, @Nullable Cause cause) throws SQLException {
        try {
            return replace(snapshot, kept(plan), cause);
        } catch (CannotFollow e) {
            return rerun(snapshot, cause, e);
        }
    }

    private List<ResultChange> rerun(Connection snapshot, @Nullable Cause cause, CannotFollow why) throws SQLException {
        if (reruns()) {
            throw why;
        }
        RerunPlan rerun = new RerunPlan(String.valueOf(why.getMessage()));
        List<ResultChange> changes = replace(snapshot, kept(rerun), cause);
        plan = rerun;
        return changes;
    }

    private KeptResult kept(Plan by) {
        if (by instanceof KeyedPlan keyed) {
            return new KeyedResult(keyed, analysis, run, ids);
        }
        if (by instanceof GroupPlan grouped) {
            return new GroupedResult(grouped, analysis, run, ids);
        }
        return new RerunResult(analysis, run, ids);
    }

    private List<ResultChange> replace(Connection snapshot, KeptResult next, @Nullable Cause cause)
            throws SQLException {
        run.meter().close();
        if (result != null) {
            ids.reuse(result.rows());
        }
        try {
            List<ResultChange> all = next.reset(snapshot, cause);
            List<ResultChange> changes = new ArrayList<>();
            ids.unused().forEach(gone -> changes.add(ResultChange.delete(gone.id(), gone.row(), cause)));
            all.stream()
                    .filter(change -> change.type() != SubscriptionEvent.Type.INSERT || !ids.isReused(change.id()))
                    .forEach(changes::add);
            result = next;
            return changes;
        } finally {
            ids.forget();
        }
    }
}
