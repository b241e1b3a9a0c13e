package dev.corrosion.query;

import dev.corrosion.query.EqualityIndex.Signature;
import dev.corrosion.query.plan.FromTable;
import dev.corrosion.query.plan.KeyedPlan;
import dev.corrosion.query.plan.QueryAnalysis;
import dev.corrosion.query.plan.ReadSet;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the evaluations affected by changed rows without asking each of them. Queries with a condition
 * {@code column = constant} or {@code column IN (constants)} on a table are found by the values of its changed rows,
 * the others by the tables and columns that they read.
 *
 * <p>The result of {@link #route} belongs to its snapshot: all evaluations in it must be updated with that snapshot
 * before the next call, because rows that an evaluation would gain by a pending update are unknown here. An evaluation
 * that is not updated must be unregistered, and may be registered again after it has been updated with all changes.
 * Register an evaluation before taking the snapshot with which it starts, or on the routing thread.
 *
 * <p>Thread-safe; different evaluations may be updated by different threads.
 */
public final class QueryRouter {

    private static final long DIFFERENT = -1;

    /**
     * Table whose individual rows are routed to an evaluation.
     *
     * @param source position of the table in the query
     */
    private record Indexed(TableRoutes routes, int source, TableRoutes.Entry entry) {}

    /** Registration of an evaluation. */
    private final class Registration implements Evaluation.Listener {
        private final Evaluation evaluation;
        private QueryAnalysis analysis;
        private List<Indexed> indexed = List.of();

        /** Tables of which all changes are routed to the evaluation. */
        private List<TableRoutes> whole = List.of();

        Registration(Evaluation evaluation) {
            this.evaluation = evaluation;
            this.analysis = evaluation.analysis();
        }

        @Override
        public void held(int source, Object key, boolean holds) {
            synchronized (QueryRouter.this) {
                for (Indexed table : indexed) {
                    if (table.source() == source) {
                        table.routes().held(key, holds, evaluation);
                    }
                }
            }
        }

        @Override
        public void planned() {
            synchronized (QueryRouter.this) {
                // the rows of the former result are unknown
                indexed.forEach(table -> table.routes().forget(evaluation));
                remove(this);
                add(this);
            }
        }
    }

    private final StatementCache statements;
    private final QueryEngine engine;
    private final Map<String, TableRoutes> tables = new HashMap<>();
    private final Registrations everything = new Registrations();
    private final Map<Evaluation, Registration> registrations = new LinkedHashMap<>();
    /** Schema version of all analyses. */
    private long schemaVersion = DIFFERENT;

    public QueryRouter(QueryEngine engine) {
        this.engine = engine;
        this.statements = engine.statements();
    }

    /** Starts routing changes to an evaluation. */
    public synchronized void register(Evaluation evaluation) {
        if (!registrations.containsKey(evaluation)) {
            Registration registration = new Registration(evaluation);
            long version = evaluation.analysis().schemaVersion();
            schemaVersion = registrations.isEmpty() || version == schemaVersion ? version : DIFFERENT;
            registrations.put(evaluation, registration);
            add(registration);
            evaluation.listen(registration);
        }
    }

    /** Stops routing changes to an evaluation; does nothing if it is not registered. */
    public synchronized void unregister(Evaluation evaluation) {
        Registration registration = registrations.remove(evaluation);
        if (registration != null) {
            evaluation.listen(null);
            remove(registration);
        }
    }

    public synchronized int size() {
        return registrations.size();
    }

    /**
     * Returns the evaluations that may change, each with the changes for its update.
     *
     * @param changed all rows that have changed since the last call
     */
    public synchronized List<RoutedChanges> route(Connection snapshot, ChangedRows changed) throws SQLException {
        long version = engine.schemaVersion(snapshot);
        if (version != schemaVersion) {
            schemaVersion = version;
            return registrations.keySet().stream()
                    .map(evaluation -> new RoutedChanges(evaluation, changed))
                    .toList();
        }
        Set<Evaluation> whole = new LinkedHashSet<>();
        List<RoutedChanges> routed = new ArrayList<>();
        everything.touchedBy(changed, whole::add);
        Map<Evaluation, ChangedRows> parts = new LinkedHashMap<>();
        for (String table : changed.tables()) {
            TableRoutes routes = tables.get(table);
            if (routes != null) {
                Map<Evaluation, Set<ChangedRows.Key>> some = new LinkedHashMap<>();
                routes.route(
                        statements,
                        snapshot,
                        changed,
                        (evaluation, key) -> some.computeIfAbsent(evaluation, e -> new LinkedHashSet<>(2))
                                .add(key),
                        whole::add);
                some.forEach((evaluation, keys) -> {
                    if (parts.put(evaluation, changed.only(table, keys)) != null) {
                        whole.add(evaluation); // rows of two of its tables
                    }
                });
            }
        }
        parts.forEach((evaluation, part) -> {
            if (!whole.contains(evaluation)
                    && part.touches(evaluation.analysis().readSet())) {
                routed.add(new RoutedChanges(evaluation, part));
            }
        });
        whole.forEach(evaluation -> routed.add(new RoutedChanges(evaluation, changed)));
        return routed;
    }

    /**
     * Returns the evaluations that written rows affect, if all of them can {@link Evaluation#copy} rows. Reads nothing,
     * and returns null where it would have to; then the changes must be routed.
     *
     * @param changed the same rows
     */
    public synchronized @Nullable List<Evaluation> copying(List<WrittenRow> rows, ChangedRows changed) {
        if (schemaVersion == DIFFERENT && !registrations.isEmpty()) {
            return null;
        }
        List<Evaluation> affected = new ArrayList<>();
        everything.touchedBy(changed, affected::add);
        for (String table : changed.tables()) {
            TableRoutes routes = tables.get(table);
            if (routes != null) {
                routes.others(changed, affected::add);
            }
        }
        for (Evaluation evaluation : affected) {
            if (!(evaluation.plan() instanceof KeyedPlan keyed)
                    || keyed.copied().isEmpty()) {
                return null;
            }
        }
        for (WrittenRow row : rows) {
            TableRoutes routes = tables.get(row.table());
            if (routes != null && routes.mayConcern(row)) {
                return null;
            }
        }
        return affected;
    }

    private void add(Registration registration) {
        Evaluation evaluation = registration.evaluation;
        registration.analysis = evaluation.analysis();
        ReadSet readSet = registration.analysis.readSet();
        if (readSet.everything()) {
            everything.add(registration.analysis, evaluation);
            return;
        }
        registration.indexed = indexed(evaluation);
        Set<TableRoutes> others = new LinkedHashSet<>();
        readSet.tables().forEach(table -> others.add(routes(table)));
        for (Indexed table : registration.indexed) {
            table.routes().add(table.entry(), evaluation);
            others.remove(table.routes());
        }
        registration.whole = List.copyOf(others);
        registration.whole.forEach(table -> table.add(registration.analysis, evaluation));
        eachHeld(evaluation, (source, key, holds) -> registration.held(source, key, true));
    }

    private void remove(Registration registration) {
        Evaluation evaluation = registration.evaluation;
        eachHeld(evaluation, (source, key, holds) -> registration.held(source, key, false));
        registration.indexed.forEach(table -> table.routes().remove(table.entry(), evaluation));
        registration.indexed = List.of();
        registration.whole.forEach(table -> table.remove(registration.analysis, evaluation));
        registration.whole = List.of();
        everything.remove(registration.analysis, evaluation);
    }

    private static void eachHeld(Evaluation evaluation, DependencyListener holding) {
        KeptResult result = evaluation.result();
        if (result != null) {
            result.eachHeld(holding);
        }
    }

    private List<Indexed> indexed(Evaluation evaluation) {
        List<Indexed> tables = new ArrayList<>();
        KeyedPlan plan = evaluation.plan().rowsFollowed();
        if (plan != null) {
            plan.equalities().forEach((source, equalities) -> {
                FromTable table = plan.sources().get(source);
                EqualityIndex.keys(equalities, evaluation.parameters())
                        .ifPresent(keys -> tables.add(new Indexed(
                                routes(table.tableName()),
                                source,
                                new TableRoutes.Entry(
                                        table,
                                        Signature.of(equalities),
                                        keys,
                                        plan.conditions().getOrDefault(source, Set.of())))));
            });
        }
        return List.copyOf(tables);
    }

    private TableRoutes routes(String table) {
        return tables.computeIfAbsent(table, name -> new TableRoutes());
    }
}
